package kafkette

import (
	"bytes"
	"encoding/json"
	"net/url"
	"time"
	"unicode/utf8"
)

// TopicOptions describes a new topic.
type TopicOptions struct {
	// Partitions defaults to the brokers' num.partitions, which defaults to 1.
	Partitions int `json:"partitions,omitempty"`
	// ReplicationFactor defaults to 3, or the number of brokers if there are fewer.
	ReplicationFactor int `json:"replicationFactor,omitempty"`
	// Configs are topic configs, such as "cleanup.policy".
	Configs Configs `json:"configs,omitempty"`
}

// NewRecord is a record to produce. A nil key or value is null, unlike an empty one.
type NewRecord struct {
	Key, Value []byte
	Headers    []Header
	// Partition defaults to the partitioner's choice.
	Partition *int
	// Timestamp defaults to the cluster's time.
	Timestamp time.Time
}

// Header is a record header. A nil value is null.
type Header struct {
	Key   string `json:"key"`
	Value []byte `json:"base64"`
}

// Record is a record in a topic. A null key or value is nil.
type Record struct {
	Topic      string
	Partition  int
	Offset     int64
	Timestamp  time.Time
	Key, Value []byte
	Headers    []Header
}

// ReadOptions selects records. By default, a read returns the committed records that exist now.
type ReadOptions struct {
	// Count waits for this many records, and returns no more.
	Count int `json:"count,omitempty"`
	// UntilKey waits for the first record with this key, and includes it.
	UntilKey  string `json:"key,omitempty"`
	Partition *int   `json:"partition,omitempty"`
	// FromOffset is the start offset in each partition. It cannot be combined with FromTime.
	FromOffset int64     `json:"from,omitempty,string"`
	FromTime   time.Time `json:"-"`
	// Uncommitted includes the records of open and aborted transactions.
	Uncommitted bool `json:"-"`
	// Timeout defaults to 10 seconds.
	Timeout time.Duration `json:"-"`
}

// Topic creates a topic with a unique name, and returns the name.
func (k *Cluster) Topic(options ...TopicOptions) string {
	k.t.Helper()
	return call[struct{ Name string }](k, "POST", "/topics", k.args(only(k.t, options))).Name
}

// CreateTopic creates a topic with this name, and returns the name.
func (k *Cluster) CreateTopic(name string, options ...TopicOptions) string {
	k.t.Helper()
	k.Request("PUT", topicPath(name), k.args(only(k.t, options)), nil)
	return name
}

// Produce writes one record without a key for each value. See [Cluster.ProduceRecords].
func (k *Cluster) Produce(topic string, values ...string) []Record {
	k.t.Helper()
	records := make([]NewRecord, len(values))
	for i, value := range values {
		records[i].Value = append([]byte{}, value...)
	}
	return k.ProduceRecords(topic, records...)
}

// ProduceRecords writes records with acks=all, and returns them with their partitions and offsets.
func (k *Cluster) ProduceRecords(topic string, records ...NewRecord) []Record {
	k.t.Helper()
	return k.ProduceWithPartitioner(topic, "murmur2_random", records...)
}

// ProduceWithPartitioner is like [Cluster.ProduceRecords]. The partitioner "murmur2_random" hashes
// keys as Java's client and franz-go do, and "consistent_random" as librdkafka does.
func (k *Cluster) ProduceWithPartitioner(topic, partitioner string, records ...NewRecord) []Record {
	k.t.Helper()
	rows := make([]Args, len(records))
	for i, r := range records {
		for _, header := range r.Headers {
			k.requireText("A header key", header.Key)
		}
		// "value" applies only if "base64" is null.
		rows[i] = Args{"keyBase64": r.Key, "base64": r.Value, "value": nil, "rawHeaders": r.Headers, "partition": r.Partition}
		if !r.Timestamp.IsZero() {
			rows[i]["timestampMs"] = r.Timestamp.UnixMilli()
		}
	}
	written := recordsOf(call[[]row](k, "POST", topicPath(topic)+"/records", Args{"records": rows, "partitioner": partitioner}))
	for i, r := range records {
		written[i].Key, written[i].Value, written[i].Headers = r.Key, r.Value, r.Headers
	}
	return written
}

// Read returns the records of a topic, sorted by partition and offset. It uses no consumer group.
func (k *Cluster) Read(topic string, options ...ReadOptions) []Record {
	k.t.Helper()
	o := only(k.t, options)
	k.requireText("UntilKey", o.UntilKey)
	args := k.args(o).withMillis("timeoutMs", o.Timeout)
	if o.FromOffset < 0 || (o.FromOffset > 0 && !o.FromTime.IsZero()) {
		k.must(errorf("CONFIG", "FromOffset cannot be negative, or combined with FromTime"))
	}
	if !o.FromTime.IsZero() {
		args["from"] = o.FromTime.UTC().Format(time.RFC3339Nano)
	}
	if o.Uncommitted {
		args["isolation"] = "read_uncommitted"
	}
	return recordsOf(call[[]row](k, "GET", topicPath(topic)+"/records", args))
}

// Values returns the value of each record as a string, which is empty for null.
func Values(records []Record) []string {
	values := make([]string, len(records))
	for i, record := range records {
		values[i] = string(record.Value)
	}
	return values
}

func topicPath(name string) string { return "/topics/" + url.PathEscape(name) }

// requireText rejects the bytes that JSON encoding would replace silently.
func (k *Cluster) requireText(name, text string) {
	k.t.Helper()
	if !utf8.ValidString(text) {
		k.must(errorf("CONFIG", "%s must be valid UTF-8, not %q", name, text))
	}
}

// A row is a record in a response. It has the binary fields only where text would lose data.
type row struct {
	Topic               string
	Partition           int
	Offset, TimestampMs int64
	Key, Value          *string
	KeyBase64, Base64   []byte
	Headers             textHeaders
	RawHeaders          []Header
}

func recordsOf(rows []row) []Record {
	records := make([]Record, len(rows))
	for i, r := range rows {
		if r.RawHeaders == nil {
			r.RawHeaders = r.Headers
		}
		key, value := bytesOf(r.KeyBase64, r.Key), bytesOf(r.Base64, r.Value)
		records[i] = Record{r.Topic, r.Partition, r.Offset, time.UnixMilli(r.TimestampMs), key, value, r.RawHeaders}
	}
	return records
}

func bytesOf(binary []byte, text *string) []byte {
	if binary != nil || text == nil {
		return binary
	}
	return append([]byte{}, *text...)
}

// textHeaders decodes a JSON object in order, which a map would lose.
type textHeaders []Header

func (h *textHeaders) UnmarshalJSON(text []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	_, err := decoder.Token()
	for err == nil && decoder.More() {
		var key json.Token
		var value *string
		if key, err = decoder.Token(); err == nil {
			err = decoder.Decode(&value)
			*h = append(*h, Header{key.(string), bytesOf(nil, value)})
		}
	}
	return err
}
