import com.fasterxml.jackson.databind.node.TextNode;
import org.apache.servicecomb.provider.rest.common.RestSchema;
import org.apache.servicecomb.provider.springmvc.reference.RestTemplateBuilder;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.client.RestOperations;

/**
 * An application of java-chassis 2 or 3 that answers with --answer, and calls others by order. --contract selects its
 * operations. Its other arguments are those of Spring Boot.
 */
public class Main {
  @EnableAutoConfiguration
  public static class Chassis3 {}

  /** What @EnableServiceComb imports. Only java-chassis 2 has and needs it. */
  private static final String CHASSIS_2 =
      "org.apache.servicecomb.springboot2.starter.ServiceCombSpringConfiguration";

  @ConditionalOnProperty(name = "contract", havingValue = "first")
  @RestSchema(schemaId = "who")
  @RequestMapping(path = "/")
  public static class First {
    @Value("${answer}")
    private String answer;

    @GetMapping(path = "/who")
    public String who() {
      return answer;
    }
  }

  @ConditionalOnProperty(name = "contract", havingValue = "extended")
  @RestSchema(schemaId = "who")
  @RequestMapping(path = "/")
  public static class Extended extends First {
    @GetMapping(path = "/more")
    public String more() {
      return who();
    }
  }

  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    Class<?> chassis =
        ClassUtils.isPresent(CHASSIS_2, null) ? Class.forName(CHASSIS_2) : Chassis3.class;
    new SpringApplicationBuilder(chassis, First.class, Extended.class)
        .web(WebApplicationType.NONE)
        .run(arguments);
    RestOperations calls = RestTemplateBuilder.create();
    orders.serve(
        order -> {
          String url = "cse://" + order.path("service").asText() + order.path("path").asText();
          return TextNode.valueOf(calls.getForObject(url, String.class));
        });
  }
}
