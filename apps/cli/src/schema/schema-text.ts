/** Indents JSON without parsing its values, so that longs and `1.0` are preserved exactly. */
export function spacedJson(text: string): string {
  let [result, depth, before] = ['', 0, '']
  const line = () => `\n${'  '.repeat(depth)}`
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    const isEnd = token === '}' || token === ']'
    if (isEnd) depth -= 1
    const isEmpty = isEnd && (before === '{' || before === '[')
    if (!isEmpty && (isEnd || before === '{' || before === '[' || before === ',')) result += line()
    result += token === ':' ? ': ' : token
    if (token === '{' || token === '[') depth += 1
    before = token
  }
  return result
}

/** Formats a schema for reading or saving to a file. */
export function readableSchema(schema: string, schemaType: string): string {
  return `${(schemaType === 'PROTOBUF' ? schema : spacedJson(schema)).trimEnd()}\n`
}
