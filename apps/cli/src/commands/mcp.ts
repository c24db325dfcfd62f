import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { collectValues, size } from '../flags/value-parsers.ts'
import type { McpFlags } from '../mcp/run-mcp.ts'

/** `ottla mcp` */
export function mcpCommand(): Command {
  return accessOptions(new Command('mcp'))
    .description('Serve a cluster to an AI assistant over the Model Context Protocol, on standard input and output.')
    .option('--allow-changes', 'also offer the tools that change topics, offsets, connectors and SQL objects')
    .option(
      '--mask <fields>',
      'record fields to hide, separated by commas: FIELD or TOPIC:FIELD, where TOPIC may contain *; can be repeated; disables SQL',
      collectValues,
    )
    .option('--allow-secret-topics', "allow reading internal topics that hold secrets, such as Connect's config topic")
    .option('--registry <url>', 'the URL of the schema registry')
    .option('--connect <url>', 'the URL of the Kafka Connect REST API')
    .option('--sql <url>', 'the URL of the SQL server')
    .option('--max-result-size <size>', 'cut each result to this size; 48KiB by default', size('--max-result-size'))
    .addHelpText(
      'after',
      `
The assistant's application starts this command. The server is read-only unless --allow-changes is given. The masks
in OTTLA_CONSOLE_MASK apply too. URLs and logins that are not in a flag or the profile come from OTTLA_REGISTRY,
OTTLA_CONNECT_URL, OTTLA_CONNECT_USER, OTTLA_SQL_URL, OTTLA_SQL_USER and OTTLA_SQL_TOKEN.

Examples:
  ottla mcp
  ottla mcp --profile production --mask 'email,payments.*:card'
  ottla mcp --registry http://127.0.0.1:8081 --sql http://127.0.0.1:8088 --allow-changes`,
    )
    .action(async (flags: McpFlags) => (await import('../mcp/run-mcp.ts')).runMcp(flags))
}
