import type { Argument, Command, Option } from 'commander'

const GENERATED = '<!-- generated, do not edit: `pnpm --filter @ottla/cli generate` writes it -->'

const INTRODUCTION = `These pages show the same text as \`ottla COMMAND --help\`. In a clone, run \`node apps/cli/bin/ottla.js\` instead of \`ottla\`.
Commands print data to standard output, and progress and errors to standard error.`

/** Renders the index `docs/reference/cli.md`, and a page for each top-level command with its subcommands. */
export function cliPages(program: Command): { path: string; content: string }[] {
  const page = (name: string, parts: string[]) => ({
    path: `docs/reference/${name}.md`,
    content: `${GENERATED}\n${parts.join('\n\n')}\n`,
  })
  const nameOf = (command: Command) => `\`${program.name()} ${command.name()}\``
  const rows = program.commands.map((top) => [`[${nameOf(top)}](cli/${top.name()}.md)`, top.description()])
  const exitCodes = afterHelp(program).replace(/^[\s\S]*?Exit codes:.*\n/, '')
  return [
    page('cli', [
      '# The command line',
      INTRODUCTION,
      table(['command', 'description'], rows),
      '## Exit codes',
      fenced(exitCodes),
    ]),
    ...program.commands.map((top) =>
      page(`cli/${top.name()}`, [
        `# [Commands](../cli.md): ${top.name()}`,
        ...findRunnableCommands(top, [program.name()]).map(({ command, path }) => section(command, path)),
      ]),
    ),
  ]
}

/** Returns the commands that have no subcommands or have options of their own, each with its full name. */
function findRunnableCommands(command: Command, before: readonly string[]): { command: Command; path: string }[] {
  const path = [...before, command.name()]
  const isRunnable = command.commands.length === 0 || command.options.length > 0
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
