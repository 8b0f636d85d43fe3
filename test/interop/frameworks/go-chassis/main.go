// An application of go-chassis. It answers with its first argument, and calls others by order, as Orders.java describes.
// Further arguments are the paths of its operations. Its settings are in $CHASSIS_CONF_DIR.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/go-chassis/go-chassis/v2"
	"github.com/go-chassis/go-chassis/v2/client/rest"
	"github.com/go-chassis/go-chassis/v2/core"
	"github.com/go-chassis/go-chassis/v2/pkg/util/httputil"
	"github.com/go-chassis/go-chassis/v2/server/restful"
)

type Who struct{}

func (*Who) Answer(call *restful.Context) {
	_ = call.Write([]byte(os.Args[1]))
}

func (who *Who) URLPatterns() (routes []restful.Route) {
	for _, path := range os.Args[2:] {
		routes = append(routes, restful.Route{Method: http.MethodGet, Path: path, ResourceFunc: who.Answer})
	}
	return routes
}

func main() {
	answers := json.NewEncoder(os.Stdout)
	// What the framework prints must not get between the answers.
	os.Stdout = os.Stderr
	chassis.RegisterSchema("rest", &Who{})
	must(chassis.Init())
	go func() { must(chassis.Run()) }()
	must(answers.Encode(map[string]any{"event": "ready"}))

	for orders := json.NewDecoder(os.Stdin); orders.More(); {
		var order struct {
			ID            int
			Service, Path string
		}
		must(orders.Decode(&order))
		result, err := call("http://" + order.Service + order.Path)
		answer := map[string]any{"id": order.ID, "result": result}
		if err != nil {
			answer["error"] = err.Error()
		}
		must(answers.Encode(answer))
	}
}

func call(url string) (string, error) {
	request, err := rest.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := core.NewRestInvoker().ContextDo(context.Background(), request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", url, response.Status)
	}
	return string(httputil.ReadBody(response)), nil
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
