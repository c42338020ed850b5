package test

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafkette"
)

// reject has a record rejected in a topic that only this test's diagnosis may name.
func reject(t testing.TB, k *kafkette.Cluster, name string) string {
	topic := k.CreateTopic("small-"+name, kafkette.TopicOptions{Configs: kafkette.Configs{"max.message.bytes": 100}})
	client := newClient(t, k, kgo.ProducerBatchCompression(kgo.NoCompression()))
	client.ProduceSync(context.Background(), &kgo.Record{Topic: topic, Value: make([]byte, 500)})
	return topic
}

// nearDeadline saves the wait for a real timeout.
type nearDeadline struct{ *testing.T }

func (nearDeadline) Deadline() (time.Time, bool) { return time.Now(), true }

func TestFailing(t *testing.T) {
	if os.Getenv("RUN_FAILING") == "" {
		t.Skip("TestEachFailureIsExplainedOnce runs it")
	}
	options := kafkette.Options{TraceDir: "traces"}

	t.Run("assertion", func(t *testing.T) {
		reject(t, kafkette.Start(t, options), "assertion")
		t.Error("no records")
	})
	t.Run("skipped", func(t *testing.T) {
		k := kafkette.Start(t, options)
		_ = k.Try(func(k *kafkette.Cluster) { k.Read("absent") })
		t.Skip()
	})
	t.Run("parent", func(t *testing.T) {
		k := kafkette.Start(t, options)
		t.Run("passing", func(t *testing.T) { reject(t, k.With(t), "passing") })
		t.Run("read", func(t *testing.T) {
			k.With(t).Read(reject(t, k, "read"), kafkette.ReadOptions{Count: 1, Timeout: 100 * time.Millisecond})
		})
		t.Run("subtest", func(t *testing.T) {
			topic := reject(t, k, "subtest")
			expectEqual(t, len(k.With(t).Read(topic)), 1)
		})
	})
	t.Run("reset", func(t *testing.T) {
		k := kafkette.Start(t, options)
		defer k.Reset()
		reject(t, k, "reset")
		t.Fatal("no records")
	})
	t.Run("timeout", func(t *testing.T) {
		k := kafkette.Start(t, options)
		reject(t, k, "timeout")
		t.Run("hanging", func(t *testing.T) {
			k.With(nearDeadline{t})
			eventually(t, "the test has a trace", func() bool {
				traces, _ := filepath.Glob("traces/*hanging*.html")
				return len(traces) > 0
			})
		})
	})
	t.Run("panic", func(t *testing.T) {
		k := kafkette.Start(t, options)
		t.Log(k.Read(reject(t, k, "panic"))[0])
	})
}

func TestEachFailureIsExplainedOnce(t *testing.T) {
	process := exec.Command(os.Args[0], "-test.run=^TestFailing$")
	process.Env, process.Dir = append(os.Environ(), "RUN_FAILING=1"), t.TempDir()
	output, _ := process.Output()
	t.Log(string(output))

	var topics []string
	for _, rest := range strings.Split(string(output), "Kafkette diagnosis:")[1:] {
		diagnosis, _, _ := strings.Cut(rest, " trace: ")
		names := regexp.MustCompile("small-[a-z]+").FindAllString(diagnosis, -1)
		topics = append(topics, strings.TrimPrefix(strings.Join(slices.Compact(names), " "), "small-"))
	}
	slices.Sort(topics)
	expectEqual(t, topics, []string{"assertion", "panic", "read", "reset", "subtest", "timeout"})

	traces, _ := filepath.Glob(filepath.Join(process.Dir, "traces/*.html"))
	expectEqual(t, len(traces), len(topics))
}

func TestAdviceUsesGoNames(t *testing.T) {
	expectFailure(t, `k.CreateTopic("absent")`, func(t testing.TB) { kafkette.Start(t, three).Read("absent") })
}

func TestDashboardAndDiagnose(t *testing.T) {
	k := kafkette.Start(t, kafkette.Options{Dashboard: true})
	url, token, _ := strings.Cut(k.DashboardURL(), "#token=")
	login, _ := http.NewRequest("POST", url, nil)
	login.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(login)
	expectEqual(t, err, nil)
	defer response.Body.Close()
	expectEqual(t, len(response.Cookies()), 1)

	reject(t, k, "orders")
	if diagnosis := k.Diagnose(); diagnosis.Cause == "" || !strings.Contains(diagnosis.Text, "MESSAGE_TOO_LARGE") {
		t.Errorf("unexpected diagnosis: %+v", diagnosis)
	}
}
