package kafkette

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"time"
)

// Options describes a cluster. The zero value is one broker with its data in memory.
type Options struct {
	// Brokers is the number of brokers, each of which is also a controller.
	Brokers int `json:"brokers,omitempty"`
	// FirstBrokerID defaults to 1.
	FirstBrokerID *int `json:"firstBrokerId,omitempty"`
	// Port is the first broker's port; the others use the next ports. Default: any free ports.
	Port int `json:"port,omitempty"`
	// Topics exist after the start and after each reset.
	Topics map[string]TopicOptions `json:"topics,omitempty"`
	// Properties are broker configs, such as "num.partitions".
	Properties Configs `json:"properties,omitempty"`
	// Registry starts a schema registry.
	Registry bool `json:"registry,omitempty"`
	// Connect is the number of Kafka Connect workers.
	Connect int `json:"-"`
	// Protocol is the Kafka release that the brokers run as, such as "3.9".
	Protocol string    `json:"protocol,omitempty"`
	Clock    Clock     `json:"clock,omitempty"`
	Security *Security `json:"security,omitempty"`
	// Policy has a provider's restrictions: "replicationFactors", "topicConfigs" and "codecs".
	Policy map[string]any `json:"policy,omitempty"`
	// Dashboard serves the dashboard at [Cluster.DashboardURL].
	Dashboard bool `json:"dashboard,omitempty"`
	// Trace keeps an HTML trace of each failed test.
	Trace bool `json:"trace,omitempty"`
	// TraceDir implies Trace. A relative path starts at the working directory, which go test sets
	// to the package's directory.
	TraceDir string `json:"-"`
	// Extra has any other option of startCluster, such as "racks" or "logLevel".
	Extra map[string]any `json:"-"`
}

// Configs holds Kafka configs by name. A value is a string, a number or a bool.
type Configs map[string]any

// MarshalJSON rejects a time.Duration, whose nanoseconds Kafka would take for milliseconds.
func (c Configs) MarshalJSON() ([]byte, error) {
	for name, value := range c {
		if _, ok := value.(time.Duration); ok {
			return nil, fmt.Errorf("config %q is a time.Duration; pass a number, such as d.Milliseconds()", name)
		}
	}
	return json.Marshal(map[string]any(c))
}

// Clock is the brokers' source of time.
type Clock string

// VirtualClock runs like the system clock, but [Cluster.AdvanceClock] can move it forward.
const VirtualClock Clock = "virtual"

// Security is what the cluster requires from clients. See [Cluster.ClientConfig].
type Security struct {
	TLS bool `json:"tls,omitempty"`
	// MutualTLS requires TLS with a client certificate.
	MutualTLS bool `json:"-"`
	// Users requires SASL with these user names and passwords.
	Users map[string]string `json:"-"`
	// Mechanisms defaults to PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512.
	Mechanisms []string `json:"mechanisms,omitempty"`
	// Certificates names the users that get a client certificate. Default: "client".
	Certificates []string `json:"certificates,omitempty"`
	// ACLs enables the authorizer unless it is nil. Everything else is denied.
	ACLs []ACL `json:"-"`
	// SuperUsers enables the authorizer, and exempts these users from it.
	SuperUsers []string `json:"superUsers,omitempty"`
}

// ACL allows or denies operations, such as "READ", on one resource. The name "*" matches all.
type ACL struct {
	User            string   `json:"user"`
	Allow           []string `json:"allow,omitempty"`
	Deny            []string `json:"deny,omitempty"`
	Topic           string   `json:"topic,omitempty"`
	Group           string   `json:"group,omitempty"`
	TransactionalID string   `json:"transactionalId,omitempty"`
	Cluster         bool     `json:"cluster,omitempty"`
	Prefixed        bool     `json:"prefixed,omitempty"`
	Host            string   `json:"host,omitempty"`
}

// Int returns a pointer to n, for an option in which 0 differs from the default.
func Int(n int) *int { return &n }

// A spec says how to start an engine. Engines with equal specs are interchangeable.
type spec struct {
	executable string
	config     string
	hasPort    bool
	// A cluster with a data directory cannot be reset.
	hasDataDir bool
}

func specOf(o Options) (spec, *Error) {
	executable, err := findExecutable()
	if err != nil {
		return spec{}, err
	}
	config, err := argsOf(o)
	if err != nil {
		return spec{}, err
	}
	if o.Connect != 0 {
		config["connect"] = Args{"workers": o.Connect}
	}
	if o.TraceDir != "" {
		config["trace"] = o.TraceDir
	}
	if o.Security != nil {
		o.Security.complete(config["security"].(map[string]any))
	}
	for name := range o.Extra {
		if config[name] != nil {
			return spec{}, errorf("CONFIG", "Option %q is set both in its field and in Extra", name)
		}
	}
	maps.Copy(config, o.Extra)
	if directory, _ := config["trace"].(string); directory != "" {
		absolute, err := filepath.Abs(directory)
		if err != nil {
			return spec{}, errorf("CONFIG", "Cannot locate the trace directory: %v", err)
		}
		config["trace"] = absolute
	}
	hasDataDir := config["dataDir"] != nil
	if config["storage"] == nil && !hasDataDir && config["isolation"] != "process" {
		config["storage"] = "memory"
	}
	text, jsonErr := json.Marshal(config)
	if jsonErr != nil {
		return spec{}, errorf("CONFIG", "Cannot encode Options.Extra: %v", jsonErr)
	}
	return spec{executable, string(text), config["port"] != nil, hasDataDir}, nil
}

// complete adds the fields that struct tags cannot express. Omitting an empty Users or ACLs would
// leave the cluster open.
func (s *Security) complete(config Args) {
	if s.MutualTLS {
		config["tls"] = "mutual"
	}
	if s.Users != nil {
		config["users"] = s.Users
	}
	if s.ACLs != nil {
		config["acls"] = s.ACLs
	}
}
