import type { Content, InputOf, Message, ResultOf } from '@ottla/console/api'
import { counted } from '../parts/figures.ts'
import { Action, Area, Choice, Field, numberOf, pairsOf, type Values } from '../parts/form.tsx'
import { Problem } from '../parts/layout.tsx'
import { change, useRead } from '../server.ts'
import { state } from '../state.ts'

const FILE_BYTES_MAX = 24 * 1024 * 1024

export function writtenText({ partition, offset }: ResultOf<'write-message'>): string {
  return `Written to partition ${partition} at offset ${offset}`
}

/** With `like`, the form starts with that message. */
export function WriteMessage({ topic, like }: { topic: string; like?: Message }) {
  const write = async (values: Values) => {
    const part = (name: 'key' | 'value') => {
      const [format, text = ''] = [values[`${name}Format`], values[name]]
      const isNoKey = name === 'key' && text === '' && like?.key?.text !== ''
      // The type of the edited message applies even before the choices have loaded.
      const messageType =
        format === 'schema' && !isNoKey ? (values[`${name}Type`] ?? like?.[name]?.messageType) : undefined
      return { format: isNoKey ? 'null' : format, text, messageType } as InputOf<'write-message'>['key']
    }
    const headers = pairsOf(values.headers).map(([key, value]) => ({ key, value }))
    const message = { key: part('key'), value: part('value'), headers }
    return writtenText(await change('write-message', { topic, partition: numberOf(values.partition), ...message }))
  }
  const formats: [string, string][] = [
    ['text', 'Text'],
    ['json', 'JSON'],
    ['hex', 'Hex'],
  ]
  if (state.session?.hasRegistry) formats.push(['schema', 'JSON, encoded by the latest schema'])
  const formatOf = (content: Content | null | undefined) => (content === null ? 'null' : (content?.format ?? 'text'))
  return (
    <Action label={like ? 'Edit and write' : 'Write message'} title={`Write a message to ${topic}`} onSubmit={write}>
      <Area label="Key" name="key" rows={1} placeholder="none" defaultValue={like?.key?.text ?? ''} />
      <Area label="Value" name="value" rows={8} defaultValue={like?.value?.text ?? ''} />
      <div class="row">
        <Choice label="Key format" name="keyFormat" of={formats} initial={like?.key?.format ?? 'text'} />
        <Choice
          label="Value format"
          name="valueFormat"
          of={[...formats, ['null', 'Tombstone']]}
          initial={formatOf(like?.value)}
        />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="by key" />
      </div>
      {state.session?.hasRegistry && <MessageTypes topic={topic} like={like} />}
      <Area
        label="Headers"
        name="headers"
        rows={2}
        placeholder="name=value, one on each line"
        defaultValue={like?.headers.map(({ key, value }) => `${key}=${value?.text}`).join('\n') ?? ''}
      />
    </Action>
  )
}

/** Offers the messages of a Protobuf schema that has several. */
function MessageTypes({ topic, like }: { topic: string; like: Message | undefined }) {
  const { data, error } = useRead('message-types', { topic }, false)
  const choiceOf = (part: 'key' | 'value', label: string) => {
    const [known, kept] = [data?.[part] ?? [], like?.[part]?.messageType]
    // A type that the latest schema lacks stays selected, so that the message is not written as another one.
    const types = kept === undefined || known.includes(kept) ? known : [kept, ...known]
    return types.length > 1 && <Choice label={label} name={`${part}Type`} of={types} initial={kept ?? types[0]!} />
  }
  if (error !== undefined) return <Problem text={`The message types could not be loaded: ${error}`} />
  const [key, value] = [choiceOf('key', 'Key message type'), choiceOf('value', 'Value message type')]
  if (!key && !value) return null
  return (
    <div class="row">
      {key}
      {value}
    </div>
  )
}

export function ImportMessages({ topic }: { topic: string }) {
  const send = async ({ keyColumn, encoding, partitions }: Values, form: HTMLFormElement) => {
    const file = new FormData(form).get('file') as File
    if (file.size > FILE_BYTES_MAX) throw new Error('The file has more than 24 MiB; ottla import takes any size')
    const format = /\.[ct]sv$/i.test(file.name) ? 'csv' : 'ndjson'
    const input = { topic, format, keyColumn, encoding, keepPartitions: partitions === 'file' } as const
    const { count } = await change('import-messages', { ...input, base64: await base64Of(file) })
    return `Imported ${counted(count, 'message')}`
  }
  return (
    <Action label="Import" title={`Import messages into ${topic}`} onSubmit={send}>
      <p>
        An export is restored with its keys, headers and timestamps. In any other file, each row becomes a JSON value.
      </p>
      <Field label="File of JSON lines or CSV" name="file" type="file" required />
      <div class="row">
        <Field label="Key column" name="keyColumn" placeholder="none" />
        <Field label="Encoding" name="encoding" placeholder="UTF-8, for CSV" />
        <Choice
          label="Partitions"
          name="partitions"
          of={[
            ['key', 'By key'],
            ['file', 'As in the export'],
          ]}
        />
      </div>
    </Action>
  )
}

function base64Of(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '')
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(file)
  })
}
