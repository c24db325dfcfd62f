import { index, listing, name, pageResult, paging, tool } from '../tool.ts'

export const schemaTools = [
  tool({
    name: 'list_subjects',
    description:
      "Lists the schema registry's subjects with their latest versions. A topic's schemas are usually in the " +
      'subjects TOPIC-key and TOPIC-value.',
    input: paging,
    run: async (input, { operations }) => pageResult(await operations.read('subjects', listing(input)), 'subjects'),
  }),

  tool({
    name: 'get_schema',
    description: "Returns a version of a subject's schema, with the subject's versions and compatibility level.",
    input: { subject: name, version: index.min(1).optional().describe('Defaults to the latest') },
    async run({ subject, version }, { operations }) {
      // With `against: 0`, the console does not fetch a second version to compare with.
      const found = await operations.read('subject', { name: subject, version, against: 0 })
      return { ...found.shown, versions: found.versions, compatibilityLevel: found.compatibilityLevel }
    },
  }),
]
