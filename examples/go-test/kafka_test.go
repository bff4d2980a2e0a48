package shop

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
)

var cluster map[string]string

func TestMain(m *testing.M) {
	actorlog := exec.Command("actorlog", "exec", "--fixture", "--brokers", "1", "--topic", "orders:1")
	actorlog.Stderr = os.Stderr
	stdin, _ := actorlog.StdinPipe()
	stdout, _ := actorlog.StdoutPipe()
	if err := actorlog.Start(); err != nil {
		log.Fatal(err)
	}
	defer actorlog.Wait()
	defer stdin.Close() // this stops the cluster
	if err := json.NewDecoder(stdout).Decode(&cluster); err != nil {
		log.Fatal("actorlog did not start: ", err)
	}
	m.Run()
}

// kafka empties the cluster, and returns its addresses. If the test fails, its log gets the facts.
func kafka(t *testing.T) []string {
	call(t, "POST", "/v1/reset")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(call(t, "GET", "/v1/facts?format=text&history=end"))
		}
	})
	return strings.Split(cluster["KAFKA_BROKERS"], ",")
}

func call(t *testing.T, method, path string) string {
	request, _ := http.NewRequest(method, cluster["ACTORLOG_URL"]+path, nil)
	request.Header.Set("Authorization", "Bearer "+cluster["ACTORLOG_TOKEN"])
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s failed: %s %v", method, path, body, err)
	}
	return string(body)
}
