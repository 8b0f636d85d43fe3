import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import org.apache.servicecomb.provider.rest.common.RestSchema;
import org.apache.servicecomb.provider.springmvc.reference.RestTemplateBuilder;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;

/**
 * An application of java-chassis that answers with its name, and calls others by order. Arguments: ZooKeeper's address,
 * the application's name, its transport (rest or highway), and the address of that.
 */
@EnableAutoConfiguration
public class Main {
  private static String name = "";

  @RestSchema(schemaId = "who")
  @RequestMapping(path = "/")
  public static class Who {
    @GetMapping(path = "/who")
    public String who() {
      return name;
    }
  }

  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    name = arguments[1];
    SpringApplication application = new SpringApplication(Main.class, Who.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setDefaultProperties(
        Map.of(
            "servicecomb.service.application", "shop",
            "servicecomb.service.name", name,
            "servicecomb.service.version", "1.2.0",
            "servicecomb." + arguments[2] + ".address", arguments[3],
            "servicecomb.registry.zk.enabled", "true",
            "servicecomb.registry.zk.enableSwaggerRegistration", "true",
            "servicecomb.openAPI.registry.registry.enabled", "true",
            "servicecomb.registry.zk.connectString", arguments[0]));
    application.run();
    orders.serve(
        order -> {
          String url = "servicecomb://" + order.path("service").asText() + "/who";
          return TextNode.valueOf(RestTemplateBuilder.create().getForObject(url, String.class));
        });
  }
}
