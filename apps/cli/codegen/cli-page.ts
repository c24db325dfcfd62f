import type { Argument, Command, Option } from 'commander'

const GENERATED = '<!-- generated, do not edit: `pnpm --filter @ottla/cli generate` writes it -->'

const INTRODUCTION = `Every command, as \`ottla COMMAND --help\` shows it. From a clone the program is \`node apps/cli/bin/ottla.js\`. What a
command reads goes to standard output, what it did and what went wrong to standard error.`

/** Renders `docs/reference/cli.md`, which lists every command with its arguments and options. */
export function cliPage(program: Command): string {
  const sections = findRunnableCommands(program, []).map(({ command, path }) => section(command, path))
  const exitCodes = afterHelp(program).replace(/^[\s\S]*?(?=Exit codes:)/, '')
  return `${[
    GENERATED,
    '# The command line',
    '',
    INTRODUCTION,
    '',
    ...sections.flatMap((text) => [text, '']),
    '## Exit codes',
    '',
    '```',
    ...exitCodes.split('\n').slice(1),
    '```',
  ].join('\n')}\n`
}

/** Returns the commands that have no subcommands or have options of their own, each with its full name. */
function findRunnableCommands(command: Command, before: readonly string[]): { command: Command; path: string }[] {
  const path = [...before, command.name()]
  const isRunnable = command.commands.length === 0 || (before.length > 0 && command.options.length > 0)
  const children = command.commands.flatMap((child) => findRunnableCommands(child, path))
  return isRunnable ? [{ command, path: path.join(' ') }, ...children] : children
}

function section(command: Command, path: string): string {
  const given = command.registeredArguments
  const synopsis = [path, ...given.map(argumentOf), ...(command.options.length > 0 ? ['[options]'] : [])].join(' ')
  const rows = [
    ...given
      .filter(({ description }) => description !== '')
      .map((argument) => [`\`${argumentOf(argument)}\``, argument.description, '']),
    ...command.options.map((option) => [`\`${option.flags}\``, describeOption(option), defaultOf(option)]),
  ]
  const parts = [`## ${path}`, command.description(), fenced(synopsis)]
  if (rows.length > 0) parts.push(table(['argument or option', 'description', 'default'], rows))
  const after = afterHelp(command)
  if (after !== '') parts.push(fenced(after))
  return parts.join('\n\n')
}

function argumentOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

function describeOption({ description, argChoices, envVar }: Option): string {
  const choices = argChoices === undefined ? '' : `one of ${argChoices.map((choice) => `\`${choice}\``).join(', ')}`
  const environment = envVar === undefined ? '' : `also from \`${envVar}\``
  return [description, choices, environment].filter((part) => part !== '').join('; ')
}

function defaultOf({ defaultValue, defaultValueDescription = defaultValue }: Option): string {
  return defaultValue === undefined ? '' : `\`${defaultValueDescription}\``
}

/** Returns the examples and notes that a command's help prints after its options. */
function afterHelp(command: Command): string {
  let whole = ''
  command.configureOutput({
    writeOut: (text) => {
      whole += text
    },
  })
  command.outputHelp()
  return whole.slice(command.helpInformation().length).trim()
}

function fenced(text: string): string {
  return `\`\`\`\n${text}\n\`\`\``
}

/** Renders a Markdown table, escaping `|` in cells. */
function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [line(header), `|${header.map(() => '---|').join('')}`, ...rows.map(line)].join('\n')
}
