import { Command } from 'commander'
import { type OutputFormat, outputOption } from '../output/format.ts'

/** `ottla install-kafka-names DIR` */
export function installKafkaNamesCommand(): Command {
  return new Command('install-kafka-names')
    .description(
      "Create links named after Kafka's tools, with and without .sh, so that existing Kafka scripts run with Ottla.",
    )
    .argument('<folder>', 'a directory on your PATH; created if missing')
    .option('--force', 'replace existing files with the same names')
    .addOption(outputOption())
    .action(async (folder: string, options: { force?: boolean; output: OutputFormat }) =>
      (await import('./install-names.ts')).installKafkaNames(folder, process.argv[1]!, options),
    )
}
