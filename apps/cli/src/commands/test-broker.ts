import { Command, Option } from 'commander'
import { assignments, several, wholeNumber } from '../flags/value-parsers.ts'
import type { TestBrokerOptions } from '../test-broker/run-test-broker.ts'

/** `ottla test-broker`: what `@ottla/testing` starts, for tests in other languages. */
export function testBrokerCommand(): Command {
  return new Command('test-broker')
    .description(
      'Run a broker in memory on a free port, for the tests of any language. ' +
        'It prints its address when it is ready, and ends with the process that started it.',
    )
    .option('--json', 'print the addresses as one line of JSON')
    .option('--stdin', 'take commands for faults from standard input, and end when it closes')
    .option('--topic <name[:partitions]>', 'create this topic; may be repeated', several)
    .option('--set <name=value>', 'a broker setting; may be repeated', assignments('--set'))
    .option('--brokers <count>', 'run a cluster of this many brokers', wholeNumber('--brokers', 1))
    .option('--registry', 'run a schema registry too')
    .option('--connect', 'run a Connect worker too, with the file connectors')
    .addOption(new Option('--tls', 'clients need TLS; the JSON has the certificate to trust').implies({ json: true }))
    .option('--user <name=password>', 'clients must log in, by PLAIN or SCRAM; may be repeated', assignments('--user'))
    .option('--port <port>', 'the port of the first broker; a free one by default', wholeNumber('--port'))
    .option('--host <address>', 'the address to listen on; 127.0.0.1 by default')
    .option('--advertised-host <name>', 'the host that clients are told, such as clients in containers')
    .option('--directory <path>', 'keep the data in this folder')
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
