// Recognises files of other programs, which people mistake for a setup to import. It only adds
// to the error about a file that is refused anyway, so patterns are exact enough.

interface Program {
  readonly program: string;
  /** Selects the remedy. */
  readonly advice: 'import' | 'replication' | 'helm' | 'application' | 'convert' | 'none';
}

/** A file must match all patterns of a row. The first such row counts. */
const signatures: readonly (readonly [string, Program['advice'], ...RegExp[]])[] = [
  ['ServiceCenter 2.x', 'replication', /^sync:/m, /\b(?:enableOnStart|rbacEnabled|peers):/],
  ['Terraform', 'helm', /^resource "helm_release"/m],
  ['consul-k8s', 'import', /\bsyncCatalog["']?[:.]/],
  ['nacos-sync', 'import', /\bconnect_key_list\b|"(?:cluster|task)Models"/],
  ['polaris-sync', 'import', /"tasks"\s*:/, /"(?:destination|methods)"\s*:/],
  ['Go syncer', 'convert', /^(?:listener|tlsConfigs|tls_config|ticker_interval|join_addr):/m],
  ['Helm', 'helm', /^apiVersion: v[12]\b/m, /^name:/m, /^version:/m],
  ['Kubernetes', 'none', /^(?:apiVersion|[ \t{]*"apiVersion"):/m, /\bkind"?:/],
  ['consul-k8s', 'helm', /^(?:connectInject|externalServers|meshGateway):/m],
  ['nacos-sync', 'none', /^spring\.datasource\.url.*nacos_?sync/im],
  ['Nacos', 'none', /^nacos\.(?:core|naming)\./m],
  ['ServiceCenter', 'none', /^(?:httpaddr|registry_plugin|frontend_host_ip) *=/m],
  ['ServiceCenter', 'none', /^server:/m, /^registry:/m, /^(?:rbac|quota):/m],
  ['ServiceComb', 'application', /^(?:servicecomb|cse|service_description):/m],
  ['Spring Boot', 'application', /^(?:spring|eureka)[:.]/m],
  ['Dubbo', 'application', /^dubbo[:.]/m],
  ['Consul', 'none', /^[ \t]*"?(?:bootstrap_expect|retry_join|client_addr)(?:":| *=)/m],
  ['ZooKeeper', 'none', /^(?:tickTime|clientPort)=/m],
  ['Docker Compose', 'none', /^services:/m, /^ +(?:image|build):/m],
  ['Prometheus', 'none', /^scrape_configs:/m],
];

export function programOf(text: string): Program | undefined {
  const content = text.replaceAll(/^[ \t]*#.*/gm, '');
  const row = signatures.find(([, , ...patterns]) => patterns.every((one) => one.test(content)));
  return row === undefined ? undefined : { program: row[0], advice: row[1] };
}
