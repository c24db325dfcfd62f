import type { Node } from 'typescript/unstable/ast'

/** Returns the TSDoc comment before a node without its comment markers, or an empty string if there is none. */
export function commentBefore(node: Node): string {
  const trivia = node.getSourceFile().text.slice(node.pos, node.getStart())
  const comment = [...trivia.matchAll(/\/\*\*([\s\S]*?)\*\//g)].at(-1)?.[1] ?? ''
  return comment.replace(/^[ \t]*\* ?/gm, '').trim()
}

export function isInternal(comment: string): boolean {
  return /(^|\s)@internal\b|For internal use\./.test(comment)
}

const LABELS: Record<string, string> = {
  deprecated: '> **Deprecated.** ',
  example: '**Example**\n\n',
  remarks: '',
  returns: '**Returns** ',
  throws: '**Throws** ',
  see: '**See** ',
  defaultValue: '**Default** ',
}

/** Converts the block tags of a TSDoc comment to Markdown. Lines in code blocks, such as decorators, stay as they are. */
export function tagsToMarkdown(comment: string): string {
  let isInCode = false
  return comment
    .split('\n')
    .map((line) => {
      if (line.trimStart().startsWith('```')) isInCode = !isInCode
      if (isInCode) return line
      return line
        .replace(/^@(?:param|typeParam) (\S+)(?: -)?/, '- `$1`:')
        .replace(/(?:^| )@(\w+)(?: |$)/g, (tag, name: string) =>
          Object.hasOwn(LABELS, name) ? `\n\n${LABELS[name]}` : tag,
        )
    })
    .join('\n')
}

/** Returns the first sentence of a comment, as Markdown. */
export function firstSentence(comment: string): string {
  const paragraph = tagsToMarkdown(comment)
    .trim()
    .split(/\n\s*\n|\n[-`]{1,3}\s/)[0]!
    .replace(/^> /, '')
    .replaceAll('\n', ' ')
  return /^.*?\.(?= [A-Z`]|$)/.exec(paragraph)?.[0] ?? paragraph
}
