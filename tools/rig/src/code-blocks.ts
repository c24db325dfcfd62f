/**
 * Reads the code blocks of the Markdown pages. The words after a block's language are its marks, which say how the
 * block is tested. CONTRIBUTING.md explains each mark.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface CodeBlock {
  /** The page's path, relative to the workspace root. */
  readonly page: string
  /** The 1-based line of the opening fence. */
  readonly line: number
  readonly language: string
  /** The marks by name. A mark without a value has the empty string. */
  readonly marks: ReadonlyMap<string, string>
  readonly code: string
  /** The lines that the page says the block prints. */
  readonly output: readonly string[]
}

/** The marks that make a test run a block. They differ in when the block counts as finished. */
export const RUN_MARKS = ['run', 'poll', 'follow', 'serve'] as const

/** Matches a shell command that starts a broker, which does not end by itself. */
export const STARTS_BROKER = /^(?:npm start|(?:npx )?ottla broker start)\b/

export function runMarkOf({ marks }: CodeBlock): (typeof RUN_MARKS)[number] | undefined {
  return RUN_MARKS.find((mark) => marks.has(mark))
}

/** Returns the blocks of all pages, or reads only the wanted ones. A block with the mark `output` is part of the block before it. */
export function readCodeBlocks(root: string, isWanted: (page: string) => boolean = () => true): CodeBlock[] {
  const atRoot = readdirSync(root).filter((name) => name.endsWith('.md'))
  const nested = ['docs', 'packages', 'apps', 'tools', 'examples', 'deploy'].flatMap((path) => listPages(root, path))
  return [...atRoot, ...nested]
    .filter(isWanted)
    .flatMap((page) => parseCodeBlocks(page, readFileSync(join(root, page), 'utf8')))
}

function listPages(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return []
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (!entry.isDirectory()) return entry.name.endsWith('.md') && entry.name !== 'CHANGELOG.md' ? [path] : []
    return /^(\..*|node_modules|dist|testdata)$/.test(entry.name) ? [] : listPages(root, path)
  })
}

export function parseCodeBlocks(page: string, text: string): CodeBlock[] {
  const blocks: (CodeBlock & { output: string[] })[] = []
  for (const match of text.matchAll(/^( *)(`{3,})(\w*)([^\n`]*)\n(.*?)^\1\2$/gms)) {
    const [whole, indent = '', , language = '', info = '', body = ''] = match
    const code = body.replace(new RegExp(`^${indent}`, 'gm'), '')
    const words = [...info.matchAll(/([^\s=]+)(?:=(["'])(.*?)\2|=(\S+))?/g)]
    const marks = new Map(words.map(([, name, , quoted, bare]) => [name!, quoted ?? bare ?? '']))
    const previous = blocks.at(-1)
    if (marks.has('output') && previous !== undefined) {
      previous.output.push(...code.split('\n').filter((line) => line.trim() !== ''))
      continue
    }
    const output = [
      ...[...code.matchAll(/(?:\/\/|#) prints: (.*)/g)].map(([, line]) => line),
      /^\s*It prints `([^`]+)`/.exec(text.slice(match.index + whole.length))?.[1],
      marks.get('prints'),
    ].filter((line) => line !== undefined)
    blocks.push({ page, line: text.slice(0, match.index).split('\n').length, language, marks, code, output })
  }
  return blocks
}

/** Splits a shell block into its first command, including continuation lines, and the rest. */
export function splitFirstCommand(script: string): [first: string, rest: string] {
  const end = script.search(/(?<!\\)\n/)
  return end === -1 ? [script, ''] : [script.slice(0, end), script.slice(end + 1)]
}
