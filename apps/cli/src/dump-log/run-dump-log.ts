import { exitCode } from '@ottla/app-kit/exit-code'
import {
  clusterMetadataDecoder,
  type DumpFormat,
  type DumpOptions,
  DumpOutput,
  dumpFile,
  offsetsDecoder,
  plainDecoder,
  type RecordDecoder,
  remoteLogMetadataDecoder,
  shareGroupStateDecoder,
  transactionLogDecoder,
} from '@ottla/log-tools/dump'
import { openReadOnlyFile } from '@ottla/platform/node'
import { yaml } from '../output/lazy-yaml.ts'
import { printText } from '../output/print-text.ts'
import { type DumpFlags, MAX_BYTES_UNLIMITED, STRING_DECODER } from './dump-flags.ts'

const formats: Record<DumpFlags['output'], DumpFormat> = {
  text: 'text',
  table: 'text',
  json: 'json',
  ndjson: 'json',
  yaml: (row) => `---\n${yaml().stringify(row)}`,
}

/** Runs `ottla dump-log`. */
export async function runDumpLog(flags: DumpFlags): Promise<void> {
  const decoder = decoderOf(flags)
  const maxBytes = flags.maxBytes < MAX_BYTES_UNLIMITED ? flags.maxBytes : undefined
  const options: DumpOptions = { ...flags, decoder, maxBytes, isDeep: flags.deepIteration || decoder !== undefined }
  const output = new DumpOutput(formats[flags.output], {
    out: printText,
    err: async (text) => void process.stderr.write(text),
  })
  for (const file of flags.files) await dumpFile(openReadOnlyFile, file, options, output)
  if (output.damageCount > 0) process.exitCode = exitCode.failed
}

/** Returns the first requested decoder, in the order that Kafka's tool checks them. */
function decoderOf(flags: DumpFlags): RecordDecoder | undefined {
  if (flags.offsetsDecoder) return offsetsDecoder
  if (flags.transactionLogDecoder) return transactionLogDecoder
  if (flags.clusterMetadataDecoder) return clusterMetadataDecoder
  if (flags.remoteLogMetadataDecoder) return remoteLogMetadataDecoder
  if (flags.shareGroupStateDecoder) return shareGroupStateDecoder
  const isPlain = flags.keyDecoderClass === STRING_DECODER && flags.valueDecoderClass === STRING_DECODER
  if (!flags.printDataLog && isPlain) return undefined
  return plainDecoder(flags.keyDecoderClass, flags.valueDecoderClass)
}
