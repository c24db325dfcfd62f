import type {
  Enum,
  Extend,
  Extensions,
  Field,
  Group,
  Message,
  Method,
  Oneof,
  Option,
  OptionValue,
  ProtoFile,
  Range,
  Reserved,
  Service,
} from './file.ts'

/**
 * Prints a file as Confluent's registry does, in the style of the Wire library: no comments, two-space indentation and
 * a fixed order of members. Ids and GUIDs are derived from this text.
 */
export function canonicalText(file: ProtoFile): string {
  let text = file.hasSyntax ? `syntax = "${file.syntax}";\n` : ''
  if (file.edition !== undefined) text += `edition = "${file.edition}";\n`
  if (file.packageName !== undefined) text += `package ${file.packageName};\n`
  const imports = [
    ...file.imports.map((name) => `import ${quoted(name)};\n`),
    ...file.publicImports.map((name) => `import public ${quoted(name)};\n`),
    ...file.optionImports.map((name) => `import option ${quoted(name)};\n`),
  ]
  const types = [...file.messages.map(messageText), ...file.enums.map(enumText)]
  const sections = [
    imports,
    file.options.map(optionLine),
    types,
    file.extends.map(extendText),
    file.services.map(serviceText),
  ]
  for (const section of sections) if (section.length > 0) text += `\n${section.join('')}`
  return text
}

function messageText(message: Message): string {
  return `${visibilityText(message)}message ${message.name}${bodyText(message)}`
}

function visibilityText({ visibility }: Message | Enum): string {
  return visibility === undefined ? '' : `${visibility} `
}

function bodyText(message: Message): string {
  return block([
    message.reserved.map(reservedText),
    message.options.map(optionLine),
    message.fields.map(fieldText),
    message.oneofs.map(oneofText),
    message.groups.map(groupText),
    message.extensions.map(extensionsText),
    message.extends.map(extendText),
    [...message.messages.map(messageText), ...message.enums.map(enumText)],
  ])
}

/** Prints a block in braces, with a line break before each section. */
function block(sections: readonly (readonly string[])[]): string {
  const filled = sections.filter((section) => section.length > 0).map((section) => `\n${indented(section.join(''))}`)
  return ` {${filled.join('')}}\n`
}

function indented(text: string): string {
  return text.replace(/^.*\n/gm, (line) => `  ${line}`)
}

function fieldText({ label, type, name, number, options, group }: Field): string {
  if (group !== undefined) return groupText({ label, number, options, message: group })
  const typeName = typeof type === 'string' ? type : `map<${type.key}, ${type.value}>`
  return `${label === undefined ? '' : `${label} `}${typeName} ${name} = ${number}${optionList(options)};\n`
}

function oneofText({ name, options, fields, groups }: Oneof): string {
  return `oneof ${name}${block([options.map(optionLine), fields.map(fieldText), groups.map(groupText)])}`
}

function groupText({ label, number, options, message, messageIndex }: Group): string {
  const start = `${label === undefined ? '' : `${label} `}group ${message.name} = ${number}`
  const body = bodyText(message)
  if (messageIndex === undefined) return `${start}${optionList(options)}${body}`
  return `${start}${optionList(options)}${body.replace(/^ \{\n?/, ` { // message index ${messageIndex}\n`)}`
}

function enumText(type: Enum): string {
  const { name, reserved, options, constants } = type
  const lines = constants.map((one) => `${one.name} = ${one.number}${optionList(one.options)};\n`)
  return `${visibilityText(type)}enum ${name}${block([[...reserved.map(reservedText), ...options.map(optionLine), ...lines]])}`
}

function extendText({ type, fields }: Extend): string {
  return `extend ${type}${block([fields.map(fieldText)])}`
}

function serviceText({ name, options, methods }: Service): string {
  return `service ${name}${block([options.map(optionLine), methods.map(methodText)])}`
}

function methodText({ name, input, output, isInputStream, isOutputStream, options }: Method): string {
  const typeText = (type: string, isStream: boolean) => `(${isStream ? 'stream ' : ''}${type})`
  const start = `rpc ${name} ${typeText(input, isInputStream)} returns ${typeText(output, isOutputStream)}`
  return options.length === 0 ? `${start};\n` : `${start}${block([options.map(optionLine)]).trimEnd()};\n`
}

function reservedText({ values, isQuoted }: Reserved): string {
  const texts = values.map((one) => {
    if (typeof one !== 'string') return rangeText(one)
    return isQuoted ? quoted(one) : one
  })
  return `reserved ${texts.join(', ')};\n`
}

function extensionsText({ ranges, options }: Extensions): string {
  return `extensions ${ranges.map(rangeText).join(', ')}${optionList(options)};\n`
}

function rangeText(range: Range | number): string {
  return typeof range === 'number' ? String(range) : `${range.from} to ${range.to}`
}

function optionLine(option: Option): string {
  return `option ${optionText(option)};\n`
}

function optionList(options: readonly Option[]): string {
  const [first, ...others] = options
  if (first === undefined) return ''
  if (others.length === 0) return ` [${optionText(first)}]`
  return ` [\n${indented(`${options.map(optionText).join(',\n')}\n`)}]`
}

function optionText({ name, value }: Option): string {
  return `${name} = ${valueText(value)}`
}

function valueText(value: OptionValue): string {
  switch (value.kind) {
    case 'word':
      return value.text
    case 'text':
      return quoted(value.text)
    case 'list':
      return `[\n${lines(value.values.map(valueText))}]`
    case 'message':
      return `{\n${lines(value.fields.map(([name, one]) => `${name}: ${valueText(one)}`))}}`
  }
}

function lines(values: readonly string[]): string {
  return values.length === 0 ? '' : indented(`${values.join(',\n')}\n`)
}

const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  "'": "\\'",
  '"': '\\"',
}

function quoted(text: string): string {
  return `"${[...text].map((one) => escapes[one] ?? one).join('')}"`
}
