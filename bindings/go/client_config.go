package kafkette

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
)

// ClientOptions selects credentials. The default is the first user by name, and the first mechanism.
type ClientOptions struct {
	User      string `json:"user,omitempty"`
	Mechanism string `json:"mechanism,omitempty"`
	// Consumer adds the properties with which a consumer recovers quickly.
	Consumer bool `json:"consumer,omitempty"`
	// GroupProtocol is "classic" (the default) or "consumer". It requires Consumer.
	GroupProtocol string `json:"groupProtocol,omitempty"`
}

// ClientConfig returns librdkafka's properties for this cluster, such as "bootstrap.servers",
// "sasl.mechanism", "sasl.username" and "sasl.password".
func (k *Cluster) ClientConfig(options ...ClientOptions) map[string]string {
	k.t.Helper()
	config := map[string]string{}
	for name, value := range call[Args](k, "GET", "/clients/confluent", k.args(only(k.t, options))) {
		config[name] = fmt.Sprint(value)
	}
	return config
}

// TLSConfig trusts the cluster's CA and, with mutual TLS, has a client certificate. It is nil if
// the cluster has no TLS.
func (k *Cluster) TLSConfig(options ...ClientOptions) *tls.Config {
	k.t.Helper()
	properties := k.ClientConfig(options...)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM([]byte(properties["ssl.ca.pem"])) {
		return nil
	}
	if key := properties["ssl.key.pem"]; key != "" {
		certificate, err := tls.X509KeyPair([]byte(properties["ssl.certificate.pem"]), []byte(key))
		if err != nil {
			k.must(errorf("UNEXPECTED", "Cannot load the client certificate: %v", err))
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return config
}
