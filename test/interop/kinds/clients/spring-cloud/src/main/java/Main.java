import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * An application of Spring Cloud that answers with its name, and looks for others and calls them by order. Its arguments
 * are those of Spring Boot (--spring.application.name=orders).
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@RestController
public class Main {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Value("${spring.application.name}")
  private String name;

  @Value("${server.port:0}")
  private String port;

  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    ConfigurableApplicationContext context =
        new SpringApplicationBuilder(Main.class)
            .properties(
                "spring.main.banner-mode=off",
                "spring.application.name=consumer",
                // As often as it looks at all: 30 s is usual.
                "eureka.client.registryFetchIntervalSeconds=1",
                "spring.cloud.loadbalancer.cache.enabled=false")
            .run(arguments);
    orders.serve(order -> run(context, order));
  }

  @GetMapping("/")
  public String answer() {
    return name;
  }

  /** Tells instances apart. */
  @GetMapping({"/who", "/more"})
  public String who() {
    return port;
  }

  @Bean
  @LoadBalanced
  public RestTemplate calls(@Value("${call-limit-ms:0}") int limitMs) {
    SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
    requests.setConnectTimeout(limitMs);
    requests.setReadTimeout(limitMs);
    return new RestTemplate(requests);
  }

  private static JsonNode run(ConfigurableApplicationContext context, JsonNode order) {
    String service = order.path("service").asText();
    switch (order.path("command").asText()) {
      case "call":
        String url = "http://" + service + order.path("path").asText();
        String said = context.getBean(RestTemplate.class).getForObject(url, String.class);
        return JSON.getNodeFactory().textNode(said);
      case "leave":
        leave(context);
        return JSON.getNodeFactory().booleanNode(true);
      case "set-status":
        setStatus(context, order.path("status").asText());
        return JSON.getNodeFactory().booleanNode(true);
      case "shut-down":
        context.close();
        return JSON.getNodeFactory().booleanNode(true);
      case "instances":
        ArrayNode list = JSON.createArrayNode();
        for (ServiceInstance one :
            context.getBean(DiscoveryClient.class).getInstances(service)) {
          list.add(read(one));
        }
        return list;
      case "choose":
        ServiceInstance chosen = context.getBean(LoadBalancerClient.class).choose(service);
        return chosen == null ? JSON.nullNode() : read(chosen);
      default:
        throw new IllegalArgumentException("unknown command: " + order.path("command").asText());
    }
  }

  /** Others are to find it no more, as before it is stopped. */
  @SuppressWarnings("unchecked")
  private static void leave(ConfigurableApplicationContext context) {
    context
        .getBean(ServiceRegistry.class)
        .deregister(context.getBean(Registration.class));
  }

  /** What Actuator's endpoint `serviceregistry` does. */
  @SuppressWarnings("unchecked")
  private static void setStatus(ConfigurableApplicationContext context, String status) {
    context.getBean(ServiceRegistry.class).setStatus(context.getBean(Registration.class), status);
  }

  private static ObjectNode read(ServiceInstance instance) {
    ObjectNode one = JSON.createObjectNode();
    one.put("uri", instance.getUri().toString());
    one.put("secure", instance.isSecure());
    one.set("metadata", JSON.valueToTree(instance.getMetadata()));
    return one;
  }
}
