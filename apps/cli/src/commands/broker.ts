import { runScript } from '@ottla/app-kit/cached-script'
import { Command } from 'commander'
import { several } from '../flags/value-parsers.ts'

/** `ottla broker start`: here for its help; the launcher goes straight to the broker's own bundle. */
export function brokerCommand(): Command {
  const broker = new Command('broker').description('Run a broker.')
  broker
    .command('start')
    .description('Start a broker (and its controller) and run it until it is told to stop.')
    .argument('[server.properties]', "Kafka's configuration file; without it: 127.0.0.1:9092, data under ./data")
    .option('--override <name=value>', 'a setting that goes before the file; may be given several times', several)
    .option(
      '--with <program>',
      'console, rest, schema-registry or connect, with =host:port if wanted: run it in the process of the broker',
      several,
    )
    .option(
      '--with-config <file>',
      "login and certificates with which those programs reach the broker, as Java's clients have them",
    )
    .option(
      '--with-auth',
      "make callers of the registry and Connect log in as the broker's users, and apply their ACLs",
    )
    .addHelpText(
      'after',
      `
A data folder that is empty is formatted. SIGTERM and Ctrl-C stop cleanly; a second one stops at once.
Bad values stop the start, all listed at once; unknown names are one warning.

Examples:
  ottla broker start
  ottla broker start --with schema-registry --with connect
  ottla broker start config/server.properties --override log.dirs=/var/lib/ottla
  ottla broker start --override listeners=PLAINTEXT://127.0.0.1:19092 --override log.dirs=./other`,
    )
    .action(
      async (
        file: string | undefined,
        options: { override?: string[]; with?: string[]; withConfig?: string; withAuth?: boolean },
      ) => {
        const overrides = (options.override ?? []).flatMap((override) => ['--override', override])
        const beside = (options.with ?? []).flatMap((program) => ['--with', program])
        if (options.withConfig !== undefined) beside.push('--with-config', options.withConfig)
        if (options.withAuth) beside.push('--with-auth')
        const args = ['broker', 'start', ...(file === undefined ? [] : [file]), ...overrides, ...beside]
        // This module is a chunk in `dist/ottla`.
        await runScript(new URL('../broker/script.js', import.meta.url), args)
      },
    )
  return broker
}
