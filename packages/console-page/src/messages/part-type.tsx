import { useState } from 'preact/hooks'
import { param } from '../address.ts'
import { Choice, Field, type Values } from '../parts/form.tsx'
import { Problem } from '../parts/layout.tsx'
import { state } from '../state.ts'
import { primitiveChoices } from './part-types.ts'
import { addFiles, namesIn, PACKED_LENGTH_MAX } from './proto-files.ts'

const types = [['', 'Automatic'], ...primitiveChoices, ['protobuf', 'Protobuf without id']] as const

interface Props {
  readonly part: 'key' | 'value'
  readonly label: string
  readonly apply: (changes: Values) => void
}

/** Chooses how keys or values without a schema id are read. Protobuf needs a subject or .proto files. */
export function PartType({ part, label, apply }: Props) {
  const [type, subject, files, message] = [`${part}Type`, `${part}Subject`, `${part}Files`, `${part}Message`]
  const [isProtobuf, setProtobuf] = useState(param(subject) !== '' || param(files) !== '')
  const [problem, setProblem] = useState<string>()
  const pick = (picked: string) => {
    setProtobuf(picked === 'protobuf')
    if (picked !== 'protobuf') apply({ [type]: picked, [subject]: '', [files]: '', [message]: '' })
  }
  const choose = async (chosen: readonly File[]) => {
    const packed = await addFiles(param(files), chosen)
    if (packed.length + param(part === 'key' ? 'valueFiles' : 'keyFiles').length > PACKED_LENGTH_MAX)
      throw new Error('These files are too large for a link. Register them, or use ottla consume.')
    apply({ [subject]: '', [files]: packed })
  }
  const names = namesIn(param(files))
  return (
    <>
      <Choice
        label={`${label} type`}
        name={type}
        of={types}
        initial={isProtobuf ? 'protobuf' : param(type)}
        onPick={pick}
      />
      {isProtobuf && (
        <>
          {state.session?.hasRegistry && names.length === 0 && (
            <Field label={`${label} subject`} name={subject} defaultValue={param(subject)} required />
          )}
          <label>
            {label} files{names.length > 0 && `: ${names.join(', ')}`}
            <input
              type="file"
              accept=".proto"
              multiple
              onChange={({ currentTarget }) =>
                void choose(Array.from(currentTarget.files ?? [])).catch((error: Error) => setProblem(error.message))
              }
            />
          </label>
          <Field label={`${label} message`} name={message} placeholder="the first" defaultValue={param(message)} />
          <Problem text={problem} />
        </>
      )}
    </>
  )
}
