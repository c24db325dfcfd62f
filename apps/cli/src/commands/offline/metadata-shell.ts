import { Command } from 'commander'
import type { MetadataShellFlags } from '../../metadata-shell/run-metadata-shell.ts'
import { outputOption } from '../../output/format.ts'

/** `ottla metadata-shell`, which has the flags and output of its alias, kafka-metadata-shell. */
export function metadataShellCommand(): Command {
  return new Command('metadata-shell')
    .alias('kafka-metadata-shell')
    .description("Browse a cluster's metadata like a file system.")
    .requiredOption(
      '-s, --snapshot <path>',
      "a snapshot, a segment of the metadata log, or the metadata log's directory",
    )
    .addOption(outputOption())
    .argument('[command...]', 'ls, cat, find or tree, with paths; without a command, the shell is interactive')
    .addHelpText(
      'after',
      `
Files are opened read-only. The log may belong to a running node, in which case its last records may be uncommitted.

Examples:
  ottla metadata-shell -s data/__cluster_metadata-0
  ottla metadata-shell -s data/__cluster_metadata-0 ls image/topics/byName
  ottla metadata-shell -s data/__cluster_metadata-0 cat 'image/topics/byName/orders/*'
  ottla metadata-shell -s 00000000000000004711-0000000003.checkpoint tree image/features`,
    )
    .action(async (words: string[], flags: MetadataShellFlags) => {
      const { runMetadataShell } = await import('../../metadata-shell/run-metadata-shell.ts')
      await runMetadataShell(flags, words)
    })
}
