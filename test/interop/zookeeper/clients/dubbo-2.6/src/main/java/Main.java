import com.alibaba.dubbo.common.URL;
import com.alibaba.dubbo.common.extension.ExtensionLoader;
import com.alibaba.dubbo.common.utils.NetUtils;
import com.alibaba.dubbo.config.ApplicationConfig;
import com.alibaba.dubbo.config.ProtocolConfig;
import com.alibaba.dubbo.config.ProviderConfig;
import com.alibaba.dubbo.config.ReferenceConfig;
import com.alibaba.dubbo.config.RegistryConfig;
import com.alibaba.dubbo.config.ServiceConfig;
import com.alibaba.dubbo.rpc.cluster.Configurator;
import com.alibaba.dubbo.rpc.cluster.ConfiguratorFactory;
import com.alibaba.dubbo.rpc.service.GenericService;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** An application of Dubbo 2.6, whose classes are in other packages. Its argument is JSON, which dubbo.ts writes. */
public class Main {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<String, ReferenceConfig<GenericService>> REFERENCES = new HashMap<>();
  private static ApplicationConfig application;
  private static RegistryConfig registry;

  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    JsonNode options = JSON.readTree(arguments[0]);
    options.path("properties").fields().forEachRemaining(each -> System.setProperty(each.getKey(), each.getValue().asText()));
    // Dubbo replaces a loopback address in its settings by another one, and then listens on all addresses.
    Field local = NetUtils.class.getDeclaredField("LOCAL_ADDRESS");
    local.setAccessible(true);
    local.set(null, InetAddress.getByName("127.0.0.1"));
    ExtensionLoader.getExtensionLoader(ConfiguratorFactory.class).addExtension("dubbo", Loopback.class);

    application = new ApplicationConfig(options.path("name").asText());
    application.setQosEnable(false);
    registry = new RegistryConfig(options.path("registry").asText());
    registry.setGroup(options.path("group").asText(null));
    ProtocolConfig protocol = new ProtocolConfig("dubbo", options.path("port").asInt());
    for (JsonNode provided : options.path("provides")) provide(provided, protocol);
    orders.serve(Main::call);
  }

  private static void provide(JsonNode provided, ProtocolConfig protocol) {
    ServiceConfig<GenericService> service = new ServiceConfig<>();
    service.setApplication(application);
    service.setRegistry(registry);
    service.setProtocol(protocol);
    service.setInterface(provided.path("interface").asText());
    String version = provided.path("version").asText("1.0.0");
    String group = provided.path("group").asText(null);
    if (provided.path("asDefaults").asBoolean()) {
      ProviderConfig defaults = new ProviderConfig();
      defaults.setVersion(version);
      defaults.setGroup(group);
      service.setProvider(defaults);
    } else {
      service.setVersion(version);
      service.setGroup(group);
    }
    Map<String, String> parameters = new HashMap<>();
    provided.path("parameters").fields().forEachRemaining(each -> parameters.put(each.getKey(), each.getValue().asText()));
    service.setParameters(parameters);
    String text = provided.path("text").asText();
    service.setRef((method, types, values) -> text);
    service.export();
  }

  private static JsonNode call(JsonNode order) {
    if (!order.path("command").asText().equals("call")) {
      throw new IllegalArgumentException("unknown command: " + order.path("command").asText());
    }
    GenericService service =
        REFERENCES.computeIfAbsent(order.path("api").toString(), key -> refer(order.path("api"))).get();
    ArrayNode answers = JSON.createArrayNode();
    for (int n = 0; n < order.path("times").asInt(); n++) {
      String[] types = {"java.lang.String"};
      answers.add(String.valueOf(service.$invoke("find", types, new Object[] {"x"})));
    }
    return answers;
  }

  private static ReferenceConfig<GenericService> refer(JsonNode api) {
    ReferenceConfig<GenericService> reference = new ReferenceConfig<>();
    reference.setApplication(application);
    reference.setRegistry(registry);
    reference.setInterface(api.path("interface").asText());
    reference.setVersion(api.path("version").asText("1.0.0"));
    reference.setGroup(api.path("group").asText(null));
    reference.setGeneric("true");
    reference.setCheck(false);
    reference.setTimeout(5_000);
    return reference;
  }

  /** Dubbo applies the extension with the name of a protocol to each URL that it exports. */
  public static class Loopback implements ConfiguratorFactory, Configurator {
    public Configurator getConfigurator(URL url) {
      return this;
    }

    public URL getUrl() {
      return null;
    }

    public URL configure(URL url) {
      return url.setHost("127.0.0.1").addParameter("anyhost", false).addParameter("bind.ip", "::ffff:127.0.0.1");
    }

    public int compareTo(Configurator other) {
      return 0;
    }
  }
}
