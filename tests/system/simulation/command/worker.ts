import { parentPort } from 'node:worker_threads';
import { runPart, type Part } from './protocol-results.js';

/** Runs the received parts of a campaign, and returns each result. */
parentPort?.on('message', (part: Part) => parentPort?.postMessage(runPart(part)));
