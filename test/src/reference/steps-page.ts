// Writes the page of the docs that lists the steps of the standard battery.

import { PATTERNS, STEPS } from '@actorlog/chaos-run'

const introduction = `# The steps of the battery

<!-- Generated from the steps by \`npm run generate\`. -->

[The standard battery](chaos-run.md#the-standard-battery) of \`chaos run\` tries these steps in this order. The report lists the
steps that do not apply to your application. \`--step NAME\` runs one step alone, and \`--battery quick\` runs the quick steps.

A step may aim at work that lies on no path, such as sends without ids. Its danger is then that a fault acted within 2 s of an input.

| Step | Quick | What happens | Its [danger](chaos-run.md#paths-and-dangers) is met if | Its [patterns](chaos-run.md#patterns-in-the-input) |
| --- | --- | --- | --- | --- |
`

/** The page, as Markdown. */
export function stepsPage(): string {
  return (
    introduction +
    STEPS.map(
      ({ name, isQuick, summary, danger, patterns = [] }) =>
        `| \`${name}\` | ${isQuick ? 'yes' : 'no'} | ${summary} | ${danger.text}. | ${patterns.map((it) => PATTERNS[it]).join('; ')} |\n`,
    ).join('')
  )
}
