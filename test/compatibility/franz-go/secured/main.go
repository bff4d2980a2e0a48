// secured CA_FILE ADDRESS TOKEN: franz-go produces over TLS with each of its SASL mechanisms. See ../../listeners/run.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func main() {
	user := scram.Auth{User: "user", Pass: "secret"}
	for _, mechanism := range []sasl.Mechanism{
		plain.Auth{User: user.User, Pass: user.Pass}.AsMechanism(),
		user.AsSha256Mechanism(),
		user.AsSha512Mechanism(),
		oauth.Auth{Token: os.Args[3]}.AsMechanism(),
	} {
		if err := produce(mechanism); err != nil {
			fmt.Printf("FAILED franz-go: %s\n%v\n", mechanism.Name(), err)
		} else {
			fmt.Printf("ok franz-go: %s\n", mechanism.Name())
		}
	}
}

func produce(mechanism sasl.Mechanism) error {
	ca, err := os.ReadFile(os.Args[1])
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Args[2]), kgo.DialTLSConfig(&tls.Config{RootCAs: roots}), kgo.SASL(mechanism))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 12*time.Second)
	defer cancel()
	return client.ProduceSync(ctx, &kgo.Record{Topic: "foreign", Value: []byte("a")}).FirstErr()
}
