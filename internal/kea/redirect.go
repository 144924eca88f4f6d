// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
)

// A redirectError reports a redirect, which the client never follows.
type redirectError struct {
	status int
	// target contains no secrets.
	target string
}

func (*redirectError) Error() string { return "the response is a redirect" }

// tokenInPath matches a path from its first parameter or long segment on. Login pages put session
// IDs there, which are secret and change with every request.
var tokenInPath = regexp.MustCompile(`(;|[^/;]{24}).*`)

// redirectOf returns a *redirectError if a response redirects, and nil otherwise.
func redirectOf(resp *http.Response) error {
	if resp.StatusCode < http.StatusMultipleChoices || resp.StatusCode >= http.StatusBadRequest {
		return nil
	}
	to, err := resp.Location()
	if err != nil {
		return nil //nolint:nilerr // statusError reports a response without a target.
	}
	// The user information, the query and the fragment may contain credentials.
	origin := url.URL{Scheme: to.Scheme, Host: to.Host}
	target := origin.String() + tokenInPath.ReplaceAllString(to.EscapedPath(), ellipsis)
	return &redirectError{status: resp.StatusCode, target: PrintableUpTo(target, maxReason)}
}

func (c *Client) redirectReason(err error) string {
	redirect, ok := errors.AsType[*redirectError](err)
	if !ok {
		return ""
	}
	return fmt.Sprintf("the URL redirects to %s (HTTP %d), and the provider does not follow redirects: "+
		"use that URL if it is %s's control socket, or else exempt the provider from the redirect", redirect.target, redirect.status, c.family.Daemon())
}
