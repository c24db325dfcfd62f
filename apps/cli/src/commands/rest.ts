import { Command } from 'commander'
import type { RestOptions } from 'ottla-rest-proxy/rest-settings'
import { serverOptions } from '../connection/server-options.ts'
import { collectValues } from '../flags/value-parsers.ts'

/** `ottla rest`. The implementation is imported lazily, so that other commands start faster. */
export function restCommand(): Command {
  return serverOptions(new Command('rest'))
    .description("Serve a cluster over HTTP: Confluent's REST API v2 and v3, server-sent events and WebSocket.")
    .argument('[kafka-rest.properties]', "Confluent's configuration file; options take precedence over it")
    .option('--listen <host:port>', 'the address to listen on; defaults to 127.0.0.1:8082')
    .option('--advertise <url>', 'the base URL in links and for consumer instances; defaults to the URL of the request')
    .option('--registry <url>', 'the schema registry, for Avro, Protobuf and JSON Schema')
    .option('--shared-login', 'let requests without credentials use the credentials or certificate in the settings')
    .option(
      '--allow-origin <origin>',
      'an origin that browsers may call the proxy from, or *; can be repeated',
      collectValues,
    )
    .option('--allow-host <name>', 'a host name to accept requests for; can be repeated', collectValues)
    .option('--tls-certificate <file>', 'serve HTTPS with this PEM certificate; requires --tls-key')
    .option('--tls-key <file>', "the certificate's private key, in PEM format")
    .option('--limit <name=number>', 'change a limit, such as streams=5000; can be repeated', collectValues)
    .addHelpText(
      'after',
      `
If the brokers use SASL, each caller sends its own Kafka credentials with Basic or Bearer authentication, and the
brokers' ACLs apply. GET /openapi.json describes the routes.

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
