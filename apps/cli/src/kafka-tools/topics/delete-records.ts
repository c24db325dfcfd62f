import { ConnectionError } from '@ottla/client/connection'
import { InputError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { isWholeNumber, listIn, partitionIn, readJsonFile, rejectDuplicates } from '../../partitions/json-file.ts'
import { failureText, flagTool } from '../runner/flag-tool.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

export const main = flagTool({
  about: 'Delete the records of partitions before an offset.',
  flags: {
    ...ACCESS_FLAGS,
    'offset-json-file <file>':
      '{"version":1,"partitions":[{"topic":"orders","partition":0,"offset":7}]}; -1 deletes all',
  },
  async run(flags) {
    const access = accessOf(flags)
    const wanted = offsetsIn(flags.required('offset-json-file'))
    print('Executing records delete operation')
    const outcomes = await withToolClient(access, ({ admin }) => admin.topics.deleteRecords(wanted)).catch((error) => {
      if (!(error instanceof ConnectionError)) throw error
      return wanted.map((place) => ({ ...place, error }))
    })
    print('Records delete operation completed:')
    // As in Kafka, a failed partition does not change the exit code.
    for (const outcome of outcomes) {
      const result =
        outcome.error === undefined ? `low_watermark: ${outcome.earliest}` : `error: ${failureText(outcome.error)}`
      print(`partition: ${outcome.topic}-${outcome.partition}\t${result}`)
    }
  },
})

function offsetsIn(path: string) {
  const content = readJsonFile(path)
  const wanted = listIn(path, content, 'partitions').map((item) => {
    const { offset } = item
    if (offset !== -1 && !isWholeNumber(offset))
      throw new InputError(`${path}: ${JSON.stringify(item)} needs a number as "offset"`)
    return { ...partitionIn(path, item), offset }
  })
  const { version = 1 } = content as { version?: unknown }
  if (version !== 1) throw new InputError(`${path} has version ${JSON.stringify(version)}; only 1 is known`)
  rejectDuplicates(path, wanted)
  return wanted
}
