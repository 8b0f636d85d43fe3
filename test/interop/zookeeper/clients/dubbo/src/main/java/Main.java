import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.extension.ExtensionLoader;
import org.apache.dubbo.common.utils.NetUtils;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;
import org.apache.dubbo.rpc.cluster.Configurator;
import org.apache.dubbo.rpc.cluster.ConfiguratorFactory;
import org.apache.dubbo.rpc.cluster.Directory;
import org.apache.dubbo.rpc.service.GenericService;

/**
 * An application of Dubbo 2.7 or 3. Its argument is JSON, which dubbo.ts writes. It starts through DubboBootstrap,
 * because Dubbo otherwise writes no mapping, and its consumers stay at interface level.
 */
public class Main {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<String, ReferenceConfig<GenericService>> REFERENCES = new HashMap<>();
  private static int services;

  public static void main(String[] arguments) throws Exception {
    Orders orders = new Orders();
    JsonNode options = JSON.readTree(arguments[0]);
    texts(options.path("properties")).forEach(System::setProperty);
    if (!options.has("host")) stayAt(options.path("address").asText("127.0.0.1"));

    ApplicationConfig application = new ApplicationConfig(options.path("name").asText());
    application.setQosEnable(options.has("qosPort"));
    if (options.has("qosPort")) {
      application.setQosHost("127.0.0.1");
      application.setQosPort(options.path("qosPort").asInt());
    }
    RegistryConfig registry = new RegistryConfig(options.path("registry").asText());
    registry.setTimeout(20_000);
    if (options.has("group")) registry.setGroup(options.path("group").asText());
    DubboBootstrap bootstrap = DubboBootstrap.getInstance();
    bootstrap.application(application).registry(registry);
    bootstrap.protocol(new ProtocolConfig("dubbo", options.path("port").asInt()));
    for (JsonNode provided : options.path("provides")) bootstrap.service(service(provided));
    bootstrap.start();
    orders.serve(Main::run);
  }

  private static ServiceConfig<GenericService> service(JsonNode provided) {
    ServiceConfig<GenericService> service = new ServiceConfig<>();
    // Dubbo 2.7 ignores a second service without an id.
    service.setId("service-" + ++services);
    service.setInterface(provided.path("interface").asText());
    service.setVersion(provided.path("version").asText("1.0.0"));
    service.setGroup(provided.path("group").asText(null));
    service.setParameters(texts(provided.path("parameters")));
    String text = provided.path("text").asText();
    service.setRef((method, types, values) -> text);
    return service;
  }

  private static JsonNode run(JsonNode order) throws Exception {
    if (order.path("command").asText().equals("shut-down")) {
      DubboBootstrap.getInstance().destroy();
      return JSON.getNodeFactory().booleanNode(true);
    }
    ReferenceConfig<GenericService> reference =
        REFERENCES.computeIfAbsent(order.path("api").toString(), key -> refer(order.path("api")));
    GenericService service = reference.get();
    switch (order.path("command").asText()) {
      case "call":
        ArrayNode answers = JSON.createArrayNode();
        for (int n = 0; n < order.path("times").asInt(); n++) {
          String[] types = {"java.lang.String"};
          answers.add(String.valueOf(service.$invoke("find", types, new Object[] {"x"})));
        }
        return answers;
      case "directory":
        Field field = ReferenceConfig.class.getDeclaredField("invoker");
        field.setAccessible(true);
        Directory<?> directory = ((ClusterInvoker<?>) field.get(reference)).getDirectory();
        boolean isApplication = directory.getClass().getName().contains("ServiceDiscovery");
        ObjectNode found = JSON.createObjectNode();
        found.put("level", isApplication ? "application" : "interface");
        ObjectNode providers = found.putObject("providers");
        for (Invoker<?> invoker : directory.getAllInvokers()) {
          URL url = invoker.getUrl();
          providers.set(url.getAddress(), JSON.valueToTree(url.getParameters()));
        }
        return found;
      default:
        throw new IllegalArgumentException("unknown command: " + order.path("command").asText());
    }
  }

  private static ReferenceConfig<GenericService> refer(JsonNode api) {
    ReferenceConfig<GenericService> reference = new ReferenceConfig<>();
    reference.setInterface(api.path("interface").asText());
    reference.setVersion(api.path("version").asText("1.0.0"));
    reference.setGroup(api.path("group").asText(null));
    reference.setGeneric("true");
    reference.setCheck(false);
    reference.setTimeout(5_000);
    DubboBootstrap.getInstance().reference(reference);
    return reference;
  }

  private static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new HashMap<>();
    object.fields().forEachRemaining(field -> texts.put(field.getKey(), field.getValue().asText()));
    return texts;
  }

  /** Dubbo replaces a loopback address in its settings by another one, and then listens on all addresses. */
  private static void stayAt(String address) throws Exception {
    Field local = NetUtils.class.getDeclaredField("LOCAL_ADDRESS");
    local.setAccessible(true);
    local.set(null, InetAddress.getByName(address));
    for (String protocol : new String[] {"dubbo", "tri"}) {
      ExtensionLoader.getExtensionLoader(ConfiguratorFactory.class).addExtension(protocol, OneAddress.class);
    }
  }

  /** Dubbo applies the extension with the name of a protocol to each URL that it exports. */
  public static class OneAddress implements ConfiguratorFactory, Configurator {
    public Configurator getConfigurator(URL url) {
      return this;
    }

    public URL getUrl() {
      return null;
    }

    public URL configure(URL url) {
      String address = "::ffff:" + NetUtils.getLocalAddress().getHostAddress();
      return url.addParameter("anyhost", false).addParameter("bind.ip", address);
    }
  }
}
