// SPDX-License-Identifier: Apache-2.0

package testenv

import "testing"

// OverlapNextAdds makes the next two reservation-add commands run at the same time: the first
// transaction stays open until the second has inserted its row. The two commands must be sent to
// different Kea servers.
func (p *Postgres) OverlapNextAdds(tb testing.TB) {
	tb.Helper()
	// Other transactions see the change of a sequence at once.
	p.Exec(tb, `
		SET client_min_messages = warning;
		CREATE SEQUENCE IF NOT EXISTS adds;
		SELECT setval('adds', 1, false);
		CREATE OR REPLACE FUNCTION await_second_add() RETURNS trigger LANGUAGE plpgsql AS $$
		BEGIN
			PERFORM nextval('adds');
			WHILE (SELECT last_value FROM adds) < 2 LOOP
				PERFORM pg_sleep(0.01);
			END LOOP;
			RETURN NULL;
		END $$;
		CREATE OR REPLACE TRIGGER overlap AFTER INSERT ON hosts FOR EACH ROW EXECUTE FUNCTION await_second_add();`)
}
