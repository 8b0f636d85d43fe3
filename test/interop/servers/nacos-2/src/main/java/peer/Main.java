package peer;

import com.alibaba.nacos.consistency.cp.RequestProcessor4CP;
import com.alibaba.nacos.core.code.ControllerMethodsCache;
import com.alibaba.nacos.core.distributed.ProtocolManager;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.util.ReflectionTestUtils;

/** The naming server, without configurations, logins and the console. */
@EnableScheduling
@SpringBootApplication(scanBasePackages = "com.alibaba.nacos")
public class Main {
  public static void main(String[] args) {
    var context = SpringApplication.run(Main.class, args);

    // The republished JRaftProtocol.addRequestProcessors is empty. Persistent instances need these Raft groups.
    var protocol = context.getBean(ProtocolManager.class).getCpProtocol();
    Object raft = ReflectionTestUtils.getField(protocol, "raftServer");
    var processors = context.getBeansOfType(RequestProcessor4CP.class).values();
    ReflectionTestUtils.invokeMethod(raft, "createMultiRaftGroup", processors);

    // In a release, the console does this. Until then, calls are answered with 501.
    var methods = context.getBean(ControllerMethodsCache.class);
    methods.initClassMethod("com.alibaba.nacos.core.controller");
    methods.initClassMethod("com.alibaba.nacos.naming.controllers");
  }
}
