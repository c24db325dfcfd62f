import { posix } from 'node:path'
import type { Check, Finding } from '../finding.ts'
import type { Tree } from '../tree.ts'

/** Checks that every file, link and type named in the docs exists. */
export const citations: Check = {
  name: 'what the docs name is there',
  level: 'fails',
  run(tree) {
    const words = wordsOf(tree)
    const findings: Finding[] = []
    for (const file of tree.pages()) {
      const text = tree.read(file) ?? ''
      withoutFences(text).forEach((content, index) => {
        const found = (message: string) => findings.push({ file, line: index + 1, message })
        for (const target of linksOf(content)) {
          if (!tree.has(posix.join(posix.dirname(file), target))) found(`links to ${target}, which does not exist`)
        }
        for (const cited of content.matchAll(/`([^`]+)`/g)) {
          const name = cited[1] as string
          for (const path of name.split(' ').filter(isSourcePath)) {
            if (!isThere(tree, file, path)) found(`names the file ${path}, which does not exist`)
          }
          if (isTypeName(name) && !words.has(name)) found(`names ${name}, which no source has`)
        }
      })
    }
    return findings
  },
}

/** Returns the lines of a page with fenced code blocks blanked out. */
function withoutFences(text: string): string[] {
  let isInside = false
  return text.split('\n').map((line) => {
    const isFence = line.trimStart().startsWith('```')
    if (isFence) isInside = !isInside
    return isFence || isInside ? '' : line
  })
}

function linksOf(line: string): string[] {
  return [...line.matchAll(/\]\(([^)#\s]+)[^)]*\)/g)]
    .map((match) => match[1] as string)
    .filter((target) => !/^[a-z]+:/.test(target))
}

/** Whether the name is a source path, excluding placeholders such as `NN-name.ts` and build output. */
function isSourcePath(name: string): boolean {
  return /^[\w./-]+\.m?ts$/.test(name) && !/\bNN\b|^dist\//.test(name)
}

/** Whether the path exists relative to the root, the page or a package, or is the suffix of a source path. */
function isThere(tree: Tree, page: string, name: string): boolean {
  if (tree.has(name) || tree.has(posix.join(posix.dirname(page), name))) return true
  const suffix = `/${name}`
  for (const path of tree.sources.keys()) if (path.endsWith(suffix)) return true
  for (const { path } of tree.members) {
    if (['', 'codegen/', 'schema/'].some((folder) => tree.has(`${path}/${folder}${name}`))) return true
  }
  return false
}

/** Whether the name is PascalCase with at least two words, such as `RecentBatches`. */
function isTypeName(name: string): boolean {
  return /^[A-Z][a-z]+(?:[A-Z][a-z]+)+$/.test(name)
}

function wordsOf(tree: Tree): Set<string> {
  const words = new Set<string>()
  for (const { text } of tree.sources.values()) {
    for (const word of text.matchAll(/[A-Z][a-z]+(?:[A-Z][a-z]+)+/g)) words.add(word[0])
  }
  return words
}
