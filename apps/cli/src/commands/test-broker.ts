import { Command, Option } from 'commander'
import { assignments, collectValues, integerAtLeast } from '../flags/value-parsers.ts'
import type { TestBrokerOptions } from '../test-broker/run-test-broker.ts'

/** `ottla test-broker`, which offers the test broker of `@ottla/testing` to tests in other languages. */
export function testBrokerCommand(): Command {
  return new Command('test-broker')
    .description(
      'Run an in-memory broker on a free port, for tests in any language. ' +
        'Prints its address when ready, and exits when its parent process does.',
    )
    .option('--json', 'print the addresses as one line of JSON')
    .option('--stdin', 'read fault-injection commands from standard input, and exit when it closes')
    .option('--topic <name[:partitions]>', 'create this topic; can be repeated', collectValues)
    .option('--set <name=value>', 'a broker setting; can be repeated', assignments('--set'))
    .option('--brokers <count>', 'run a cluster of this many brokers', integerAtLeast('--brokers', 1))
    .option('--registry', 'also run a schema registry')
    .option('--connect', 'also run a Connect worker with the file connectors')
    .addOption(
      new Option('--tls', 'require TLS; the JSON output includes the certificate to trust').implies({ json: true }),
    )
    .option(
      '--user <name=password>',
      'add a user and require PLAIN or SCRAM authentication; can be repeated',
      assignments('--user'),
    )
    .option('--port <port>', 'the port of the first broker; defaults to a free port', integerAtLeast('--port'))
    .option('--host <address>', 'the address to listen on; defaults to 127.0.0.1')
    .option('--advertised-host <name>', 'the host to advertise to clients, for example to clients in containers')
    .option('--directory <path>', 'store the data in this directory')
    .addOption(
      new Option('--log <level>', "print the broker's log to standard error").choices([
        'error',
        'warn',
        'info',
        'debug',
      ]),
    )
    .action(async (options: TestBrokerOptions) =>
      (await import('../test-broker/run-test-broker.ts')).runTestBroker(options),
    )
}
