import { runParticipant } from '../run-participant.js';
import { bookDelivery } from './book-delivery.js';
import { deliveryBooks } from './books.js';

await runParticipant(bookDelivery, deliveryBooks);
