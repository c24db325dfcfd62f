import { Command } from 'commander'
import { type OutputFormat, outputOption } from '../output/format.ts'

/** `ottla install-kafka-names DIR` */
export function installKafkaNamesCommand(): Command {
  return new Command('install-kafka-names')
    .description(
      "Put links with the names of Kafka's tools into a folder, with and without .sh, so that scripts for Kafka run with Ottla.",
    )
    .argument('<folder>', 'a folder on your PATH; it is created if needed')
    .option('--force', 'replace other files of the same names')
    .addOption(outputOption())
    .action(async (folder: string, options: { force?: boolean; output: OutputFormat }) =>
      (await import('./install-names.ts')).installKafkaNames(folder, process.argv[1]!, options),
    )
}
