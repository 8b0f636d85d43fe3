// A Eureka server with basic authentication, set up as the manual of Spring Cloud Netflix describes it.

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.crypto.password.NoOpPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;

@SpringBootConfiguration
@EnableAutoConfiguration
@EnableEurekaServer
public class Main {
  public static void main(String[] args) {
    SpringApplication.run(Main.class, args);
    System.out.println("READY");
  }

  @Bean
  SecurityFilterChain logins(HttpSecurity http) throws Exception {
    return http.authorizeHttpRequests(calls -> calls.anyRequest().authenticated())
        .httpBasic(Customizer.withDefaults())
        .csrf(csrf -> csrf.ignoringRequestMatchers("/eureka/**"))
        .build();
  }

  /** The default would run bcrypt for every call, which takes a tenth of a second. */
  @Bean
  PasswordEncoder plainPasswords() {
    return NoOpPasswordEncoder.getInstance();
  }
}
