import { Command } from 'commander'
import type { RestOptions } from 'ottla-rest-proxy/rest-settings'
import { accessOptions } from '../connection/cluster-access.ts'
import { several } from '../flags/value-parsers.ts'

/** `ottla rest`. What runs it is loaded only then: the other commands start faster without. */
export function restCommand(): Command {
  return accessOptions(new Command('rest'))
    .description("Serve a cluster over HTTP: Confluent's REST API v2 and v3, server-sent events and WebSocket.")
    .argument('[kafka-rest.properties]', "Confluent's configuration file; options go before it")
    .option('--listen <host:port>', 'where callers reach it; 127.0.0.1:8082 by default')
    .option('--advertise <url>', 'its address in links and for consumer instances; by default the one that was called')
    .option('--registry <url>', 'the schema registry, for Avro, Protobuf and JSON Schema')
    .option('--shared-login', 'let requests without credentials act as the login or certificate in the settings')
    .option('--allow-origin <origin>', 'a web page that may call it, or *; may be given several times', several)
    .option('--allow-host <name>', 'a host name that it serves; may be given several times', several)
    .option('--tls-certificate <file>', 'speak HTTPS, with this certificate in PEM; --tls-key has its key')
    .option('--tls-key <file>', 'the key of the certificate, in PEM')
    .option('--limit <name=number>', 'change a limit, such as streams=5000; may be given several times', several)
    .addHelpText(
      'after',
      `
If the brokers have SASL, each caller sends its own Kafka login as Basic or Bearer, and the brokers' ACLs apply to it.
GET /openapi.json describes the routes.

Examples:
  ottla rest
  ottla rest -b broker.example:9093 --command-config tls.properties --registry http://registry.example:8081
  ottla rest kafka-rest.properties`,
    )
    .action(async (file: string | undefined, options: RestOptions) => {
      const { runRest } = await import('ottla-rest-proxy/run-rest')
      await runRest(options, file)
    })
}
