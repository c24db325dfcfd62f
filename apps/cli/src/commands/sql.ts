import { Command, Option } from 'commander'
import { outputOption } from '../output/format.ts'
import { serviceProfileOption } from '../profile/service-profile.ts'
import type { SqlFlags } from '../sql/run-sql.ts'
import type { SqlTestFlags } from '../sql/run-sql-test.ts'

const collect = (value: string, earlier: string[] = []) => [...earlier, value]
const defineOption = () => new Option('-d, --define <name=value>', 'set a variable; repeatable').argParser(collect)

/** `ottla sql`: a shell for the SQL server, and tests that need no server. */
export function sqlCommand(): Command {
  const sql = serviceProfileOption(new Command('sql'), 'sql')
    .description('Run streaming SQL on a SQL server, in a shell or from files.')
    .addOption(
      new Option('--url <url>', 'the URL of the SQL server').env('OTTLA_SQL_URL').default('http://127.0.0.1:8088'),
    )
    .addOption(new Option('--user <user:password>', 'credentials for basic authentication').env('OTTLA_SQL_USER'))
    .addOption(new Option('--token <token>', 'a bearer token').env('OTTLA_SQL_TOKEN'))
    .option('--ca <file>', 'a PEM file with the certificates to trust')
    .option('-e, --execute <statements>', 'run these statements and exit; repeatable', collect)
    .addOption(
      new Option('-f, --file <file>', 'run this file and exit; repeatable').argParser(collect).conflicts('execute'),
    )
    .addOption(defineOption())
    .addOption(outputOption().choices(['table', 'json', 'yaml', 'ndjson', 'csv']))
    .addHelpText(
      'after',
      `
Without -e and -f, statements are read from standard input, which is an interactive shell on a terminal.

Examples:
  ottla sql
  ottla sql -e 'SELECT * FROM revenue' -o csv
  ottla sql -f app.sql -d topic=orders`,
    )
    .action(async (flags: SqlFlags) => (await import('../sql/run-sql.ts')).runSql(flags))
  sql
    .command('test')
    .description('Run SQL on given inputs without a broker, and compare the results with the expected outputs.')
    .argument('<statements.sql>', 'the statements to test')
    .argument('<case.json...>', 'files with inputs and expected outputs; each starts with empty topics')
    .option('--functions <path>', 'a module or directory with user-defined functions; repeatable', collect)
    .addOption(defineOption())
    .addOption(outputOption())
    .addHelpText('after', '\nExamples:\n  ottla sql test app.sql tests/*.json')
    .action(async (file: string, cases: string[], _flags: unknown, command: Command) => {
      const { runSqlTest } = await import('../sql/run-sql-test.ts')
      // The parent command has flags of the same names, so Commander stores their values there.
      await runSqlTest(file, cases, command.optsWithGlobals<SqlTestFlags>())
    })
  return sql
}
