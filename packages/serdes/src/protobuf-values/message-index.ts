import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import type { MessagePath } from '../serde/message-path.ts'

/** Lists all messages of a file, each followed by its nested messages. Map entries are excluded. */
export function messagesOf(file: DescFile): readonly DescMessage[] {
  const withNested = (message: DescMessage): DescMessage[] => [message, ...message.nestedMessages.flatMap(withNested)]
  return file.messages.flatMap(withNested)
}

/** Finds a message by its full name, or by its name within the file's package. Without a name, returns the first one. */
export function messageNamed(file: DescFile, name: string | undefined): DescMessage {
  const messages = messagesOf(file)
  const named = (wanted: string) => messages.find(({ typeName }) => typeName === wanted)
  const found = name === undefined ? messages[0] : (named(name) ?? named(`${file.proto.package}.${name}`))
  if (found !== undefined) return found
  const names = messages.map(({ typeName }) => typeName)
  throw new TypeError(`the schema has no message ${name ?? ''}; it has ${names.join(', ') || 'none'}`)
}

/**
 * Returns a message's index path. Indexes count the descriptor's nested types, including the map entries that
 * `nestedMessages` omits.
 */
export function pathOf(message: DescMessage): MessagePath {
  const { parent, file, proto } = message
  if (parent === undefined) return [file.messages.indexOf(message)]
  return [...pathOf(parent), parent.proto.nestedType.indexOf(proto)]
}

export function messageAt(file: DescFile, path: MessagePath): DescMessage {
  const found =
    follow(file, path, (parent, index) =>
      parent.nestedMessages.find(({ proto }) => proto === parent.proto.nestedType[index]),
    ) ??
    // A Kafka record never holds a map entry message. An index path that leads to one must come from a producer that
    // does not count map entries, so resolve it again without them.
    follow(file, path, (parent, index) => parent.nestedMessages[index])
  if (found !== undefined) return found
  throw new TypeError(`the data are of message ${path.join('.')}, which the schema does not have`)
}

function follow(
  file: DescFile,
  [first, ...rest]: MessagePath,
  step: (parent: DescMessage, index: number) => DescMessage | undefined,
): DescMessage | undefined {
  let message = file.messages[first!]
  for (const index of rest) message &&= step(message, index)
  return message
}
