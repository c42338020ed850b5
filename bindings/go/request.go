package kafkette

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Error is the type of every failure.
type Error struct {
	// Code is the control API's code, such as "CHECK_FAILED" or "TIMEOUT". This package adds
	// "NO_EXECUTABLE", "ENGINE_START" and "ENGINE_DIED".
	Code    string
	Message string
}

func (e *Error) Error() string { return "kafkette: " + e.Code + ": " + e.Message }

func errorf(code, format string, args ...any) *Error {
	return &Error{code, fmt.Sprintf(format, args...)}
}

// Args holds the arguments of a route of the control API.
type Args map[string]any

// argsOf converts a struct by its JSON tags.
func argsOf(options any) (Args, *Error) {
	var args Args
	text, err := json.Marshal(options)
	if err == nil {
		err = decodeExactly(text, &args)
	}
	if err != nil {
		return nil, errorf("CONFIG", "Cannot encode %T: %v", options, err)
	}
	return args, nil
}

func (k *Cluster) args(options any) Args {
	k.t.Helper()
	args, err := argsOf(options)
	k.must(err)
	return args
}

// withMillis adds a duration unless it is zero.
func (a Args) withMillis(name string, d time.Duration) Args {
	if d != 0 {
		a[name] = millis(d)
	}
	return a
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// decodeExactly keeps a number in an interface from being rounded to a float64.
func decodeExactly(text []byte, result any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return decoder.Decode(result)
}

// newHTTPClient ignores proxy variables, and closes an idle connection before the server does.
func newHTTPClient() *http.Client {
	return &http.Client{Transport: &http.Transport{IdleConnTimeout: 30 * time.Second}}
}

func (e *engine) request(ctx context.Context, method, path string, args Args, result any) *Error {
	// Any other path would become part of the host.
	if !strings.HasPrefix(path, "/") {
		return errorf("CONFIG", "The path must start with a slash, not %q", path)
	}
	request, err := newRequest(ctx, strings.ToUpper(method), e.ready.ControlURL+path, args)
	if err != nil {
		return errorf("CONFIG", "Cannot send %s %s: %v", method, path, err)
	}
	request.Header.Set("Authorization", "Bearer "+e.token)
	if start, ok := ctx.Value(testStartKey{}).(time.Time); ok {
		request.Header.Set("Kafkette-Test-Start", fmt.Sprintf("%.3f", float64(start.UnixMicro())/1000))
	}
	response, err := e.client.Do(request)
	var body []byte
	if err == nil {
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return errorf("STOPPED", "The cluster has been stopped, or its test has ended")
	case err != nil:
		return e.explain(fmt.Errorf("%s %s failed: %w", method, path, err))
	case response.StatusCode != http.StatusOK:
		failure := &Error{}
		if json.Unmarshal(body, failure) != nil || failure.Code == "" {
			return errorf("UNEXPECTED", "%s %s: %s: %s", method, path, response.Status, body)
		}
		return failure
	case result != nil:
		if err := decodeExactly(body, result); err != nil {
			return errorf("UNEXPECTED", "Cannot decode the response to %s %s: %v", method, path, err)
		}
	}
	return nil
}

// newRequest puts the arguments of GET and DELETE in the query string, and others in the body.
func newRequest(ctx context.Context, method, target string, args Args) (*http.Request, error) {
	if len(args) == 0 {
		return http.NewRequestWithContext(ctx, method, target, nil)
	}
	if method == http.MethodGet || method == http.MethodDelete {
		query, separator := url.Values{}, "?"
		fields, err := argsOf(args) // Resolves pointers.
		if err != nil {
			return nil, err
		}
		for name, value := range fields {
			if value != nil {
				query.Set(name, fmt.Sprint(value))
			}
		}
		if strings.Contains(target, "?") {
			separator = "&"
		}
		return http.NewRequestWithContext(ctx, method, target+separator+query.Encode(), nil)
	}
	body, err := json.Marshal(args)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
	if err == nil {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, err
}
