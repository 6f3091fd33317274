import { runParticipant } from '../run-participant.js';
import { awardPoints } from './award-points.js';
import { bonusBooks } from './books.js';

await runParticipant(awardPoints, bonusBooks);
