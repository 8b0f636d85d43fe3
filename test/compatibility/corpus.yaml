# What rules decide at each compatibility level. The decisions of a released level never change:
# test/interop/upgrade/corpus.test.ts compares them with the source of that release.

instances:
  plain:
    orders: { app: shop, tags: { tier: gold }, properties: { zone: north-1 } }
    orders-test: { app: shop, properties: { zone: south-1 } }
    Orders: { app: legacy }
    pay:
      { app: bank, tags: { tier: silver }, endpoints: ['rest://192.168.1.5:8080?sslEnabled=false'] }
  addresses:
    inside: { endpoints: ['rest://10.2.0.7:8080'] }
    outside: { endpoints: ['rest://10.9.0.7:8080'] }
    second-adapter: { endpoints: ['rest://10.2.0.5:8080', 'highway://172.17.0.5:7070'] }
    dual-stack: { endpoints: ['rest://10.2.0.6:8080', 'rest://[2001:db8::6]:8080'] }
    no-scheme: { endpoints: ['10.2.0.8:8080'] }
    no-endpoint: { endpoints: [] }
    host: { endpoints: ['rest://a.shop.lan:8080'] }
    capitals: { endpoints: ['rest://B.Shop.LAN:8080'] }
    final-dot: { endpoints: ['rest://c.shop.lan.:8080'] }
    numeric-name: { endpoints: ['rest://10.2.example.com:8080'] }
  dubbo:
    plain:
      { name: com.acme.OpenApi, app: bank, properties: { dubbo-service: 'com.acme.OpenApi::' } }
    grouped:
      name: com.acme.PayoutApi-internal
      app: bank
      properties: { dubbo-service: 'com.acme.PayoutApi::internal' }
    partner:
      name: com.acme.StockAdmin-partner
      app: shop
      properties: { dubbo-service: 'com.acme.StockAdmin::partner' }
    of-nacos: { name: 'providers:com.acme.OrderApi:1.0.0:' }
    claims-interface: { name: miner, properties: { dubbo-service: 'com.acme.PayoutApi::' } }
    not-dubbo: { name: RestApi, app: bank }
  disguised:
    hexadecimal: { endpoints: ['rest://0xa.2.0.6:80'] }
    one-number: { endpoints: ['rest://167903238:80'] }
    mapped: { endpoints: ['rest://[::ffff:10.2.0.6]:80'] }
    elsewhere: { endpoints: ['rest://10.3.0.6:80'] }

cases:
  - name: no rules
    of: plain
    rules: []
    crosses:
      0.1.0: [orders, orders-test, Orders, pay]
  - name: a pattern for the name, with case
    of: plain
    rules:
      - { match: { service: orders* }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [orders, orders-test]
  - name: the first rule that matches decides
    of: plain
    rules:
      - { match: { service: '*-test' }, action: exclude }
      - { match: { app: shop }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [orders]
  - name: a tag, and a missing one
    of: plain
    rules:
      - { match: { tag: { tier: g?ld } }, action: include }
      - { match: { tag: { tier: '' } }, action: exclude }
    crosses:
      0.1.0: [orders, pay]
  - name: a property
    of: plain
    rules:
      - { match: { property: { zone: south-* } }, action: exclude }
    crosses:
      0.1.0: [orders, Orders, pay]
  - name: another site
    of: plain
    rules:
      - { match: { cluster: wuxi }, action: exclude }
      - { match: { cluster: shang*, app: bank }, action: exclude }
    crosses:
      0.1.0: [orders, orders-test, Orders]
  - name: a new name from parts of the old one
    of: plain
    rules:
      - {
          match: { service: '*-*' },
          action: include,
          rename: { service: '{service.2}-{service.1:upper}', app: '{cluster}-{app}' },
        }
    crosses:
      0.1.0: [orders, orders-test app=shanghai-shop name=test-ORDERS, Orders, pay]
  - name: other addresses and ports
    of: plain
    rules:
      - {
          match: {},
          action: include,
          endpoints:
            [
              { from: 192.168.1.0/24, to: 10.8.1.0/24, ports: { '8080': 18080 } },
              { from: 10.0.*, to: gateway },
            ],
        }
    crosses:
      0.1.0:
        [
          orders at=rest://gateway:80,
          orders-test at=rest://gateway:80,
          Orders at=rest://gateway:80,
          pay at=rest://10.8.1.5:18080?sslEnabled=false,
        ]
  - name: include a network
    of: addresses
    rules:
      - { match: { address: 10.2.0.0/16 }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [inside, second-adapter, dual-stack]
      0.2.0: [inside, no-scheme]
  - name: exclude a network
    of: addresses
    rules:
      - { match: { address: 10.2.0.0/16 }, action: exclude }
    crosses:
      0.1.0: [outside, no-scheme, no-endpoint, host, capitals, final-dot, numeric-name]
      0.2.0: [outside, no-endpoint, host, capitals, final-dot, numeric-name]
  - name: include a domain
    of: addresses
    rules:
      - { match: { address: '*.shop.lan' }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [host]
      0.2.0: [host, capitals, final-dot]
  - name: exclude a domain
    of: addresses
    rules:
      - { match: { address: '*.shop.lan' }, action: exclude }
    crosses:
      0.1.0:
        [
          inside,
          outside,
          second-adapter,
          dual-stack,
          no-scheme,
          no-endpoint,
          capitals,
          final-dot,
          numeric-name,
        ]
      0.2.0: [inside, outside, second-adapter, dual-stack, no-scheme, no-endpoint, numeric-name]
  - name: include a pattern of numbers
    of: addresses
    rules:
      - { match: { address: 10.2.* }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [inside, second-adapter, dual-stack, numeric-name]
      0.2.0: [inside, no-scheme]
  - name: exclude a pattern of numbers
    of: addresses
    rules:
      - { match: { address: 10.2.* }, action: exclude }
    crosses:
      0.1.0: [outside, no-scheme, no-endpoint, host, capitals, final-dot]
      0.2.0: [outside, no-endpoint, host, capitals, final-dot, numeric-name]
  - name: include the end of a Dubbo interface
    of: dubbo
    rules:
      - { match: { service: '*Api' }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [plain, not-dubbo]
      0.2.0: [plain, grouped, of-nacos, not-dubbo]
  - name: exclude the end of a Dubbo interface
    of: dubbo
    rules:
      - { match: { service: '*Admin' }, action: exclude }
      - { match: { service: '*PayoutApi' }, action: exclude }
    crosses:
      0.1.0: [plain, grouped, partner, of-nacos, claims-interface, not-dubbo]
      0.2.0: [plain, of-nacos, not-dubbo]
  - name: include a Dubbo package
    of: dubbo
    rules:
      - { match: { service: com.acme.* }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [plain, grouped, partner]
      0.2.0: [plain, grouped, partner, of-nacos]
  - name: include a Dubbo service by its name at a Nacos
    of: dubbo
    rules:
      - { match: { service: providers:* }, action: include }
      - { match: {}, action: exclude }
    crosses:
      0.1.0: [of-nacos]
  - name: rename the app of Dubbo services
    of: dubbo
    rules:
      - { match: { app: bank }, action: include, rename: { app: finance } }
    crosses:
      0.1.0:
        [
          plain app=finance,
          grouped app=finance,
          partner,
          of-nacos,
          claims-interface,
          not-dubbo app=finance,
        ]
      0.2.0:
        [
          plain dubbo-registry-group=finance app=finance,
          grouped dubbo-registry-group=finance app=finance,
          partner,
          of-nacos,
          claims-interface,
          not-dubbo app=finance,
        ]
  - name: rename their app from the old one
    of: dubbo
    rules:
      - { match: { app: bank }, action: include, rename: { app: 'sh-{app}' } }
    crosses:
      0.1.0:
        [
          plain app=sh-bank,
          grouped app=sh-bank,
          partner,
          of-nacos,
          claims-interface,
          not-dubbo app=sh-bank,
        ]
  - name: rename Dubbo services
    of: dubbo
    rules:
      - { match: { service: '*Api' }, action: include, rename: { service: 'sh-{service}' } }
    crosses:
      0.1.0:
        [
          plain name=sh-com.acme.OpenApi,
          grouped,
          partner,
          of-nacos,
          claims-interface,
          not-dubbo name=sh-RestApi,
        ]
