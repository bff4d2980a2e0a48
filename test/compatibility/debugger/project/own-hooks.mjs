import { readFileSync } from 'node:fs'
import ts from 'typescript'

export function load(url, context, next) {
  if (!url.endsWith('.ts')) return next(url, context)
  const compilerOptions = { module: 'esnext', target: 'es2022', inlineSourceMap: true }
  const text = readFileSync(new URL(url), 'utf8')
  const { outputText } = ts.transpileModule(text, { compilerOptions, fileName: url })
  return { format: 'module', source: outputText, shortCircuit: true }
}
